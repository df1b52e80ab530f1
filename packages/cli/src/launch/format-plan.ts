import { type Change, type Conflict, changesOf, type HelmRelease, type Plan, type Removal } from "@slipway/deploy";
import {
  createYamlFormatter,
  type Difference,
  formatDifference,
  formatJson,
  formatReference,
  type JsonValue,
  type ObjectRef,
} from "@slipway/objects";
import { formatAge } from "./age.ts";
import type { OutputFormat } from "./flags.ts";

export interface FormatPlanOptions {
  /** Show every difference instead of the first few of each object. @default false */
  readonly isComplete?: boolean | undefined;
  readonly now: Date;
}

/** Differences of one object that a plan shows; `slipway diff` has them all. */
const SHOWN = 3;
/** Names are padded to the longest, and those beyond this width stand out. */
const MAX_WIDTH = 48;

interface Row {
  readonly sign: string;
  readonly name: string;
  /** The first stands beside the name, the others below it. */
  readonly facts: readonly string[];
}

/** The plan as people read it: a line for each object that changes, in the order of applying, and the sums. */
export function formatPlan(plan: Plan, options: FormatPlanOptions): string {
  const rows = [
    ...changesOf(plan).flatMap((change) => describeChange(change, options) ?? []),
    ...plan.removals.map(describeRemoval),
    ...plan.releases.map(describeRelease),
  ];
  const width = Math.min(Math.max(0, ...rows.map(({ name }) => name.length)), MAX_WIDTH);
  const lines = rows.flatMap(({ sign, name, facts: [first, ...others] }) => [
    first === undefined ? `${sign} ${name}` : `${sign} ${name.padEnd(width)}  ${first}`,
    ...others.map((fact) => `  ${"".padEnd(width)}  ${fact}`),
  ]);
  const notes = plan.notes.map(({ object, text }) => `  note: ${object}: ${text}`);
  const head = `Plan for set ${plan.set.name} in namespace ${plan.set.namespace}`;
  const remedies = new Set(changesOf(plan).flatMap((change) => ("remedy" in change ? (change.remedy ?? []) : [])));
  return [head, ...notes, ...lines, formatSums(plan), ...remedies, ""].join("\n");
}

function describeChange(change: Change, options: FormatPlanOptions): Row | undefined {
  const name = formatReference(change.target.ref);
  switch (change.action) {
    case "unchanged": {
      const facts = [
        ...(change.reason === undefined ? [] : [`left alone: it is marked ${change.reason}`]),
        ...describeLeft(change.left, options),
      ];
      return facts.length === 0 ? undefined : { sign: "o", name, facts };
    }
    case "create": {
      const facts = [
        ...(change.after === undefined ? [] : ["once the one that is being deleted is gone"]),
        ...(change.unchecked === undefined ? [] : [`not checked by the server: ${change.unchecked}`]),
      ];
      return { sign: "+", name, facts };
    }
    case "change":
      return {
        sign: "~",
        name,
        facts: [...describeDifferences(change.differences, options), ...describeLeft(change.left, options)],
      };
    case "adopt": {
      const whose = change.from.length === 0 ? "nobody manages it" : `managed by ${change.from.join(", ")} so far`;
      const facts = [
        `taken over: ${whose}`,
        ...describeDifferences(change.differences, options),
        ...describeLeft(change.left, options),
      ];
      return { sign: "~", name, facts };
    }
    case "recreate": {
      const { kind, name: object } = change.target.ref;
      const consent = change.consented ? "" : ` (needs --recreate ${kind}/${object})`;
      return { sign: "±", name, facts: change.fields.map((field) => `recreate: ${field}${consent}`) };
    }
    case "blocked": {
      const place = change.target.location;
      const where = place === undefined ? [] : [`at ${place.file}:${place.line}`];
      const facts = change.conflicts.map((conflict) => describeConflict(conflict, options.now));
      return { sign: "!", name, facts: [`blocked: ${change.reason}`, ...facts, ...where] };
    }
  }
}

function describeDifferences(differences: readonly Difference[], { isComplete = false }: FormatPlanOptions): string[] {
  const shown = isComplete ? differences : differences.slice(0, SHOWN);
  const left = differences.length - shown.length;
  return [...shown.map(formatDifference), ...(left === 0 ? [] : [`and ${left} more: slipway diff shows them`])];
}

/** Fields of the input that do not count, because somebody else has set them since. */
function describeLeft(left: readonly Conflict[] | undefined, { now }: FormatPlanOptions): string[] {
  return (left ?? []).map((conflict) => `left alone: ${describeConflict(conflict, now)}`);
}

function describeConflict({ field, holder, since, theirs, ours }: Conflict, now: Date): string {
  const held =
    since === undefined
      ? `is held by "${holder}"`
      : `has been held by "${holder}" for ${formatAge(now.getTime() - Date.parse(since))}`;
  return `${field} ${held} (${short(theirs)}, here ${short(ours)})`;
}

function short(value: JsonValue | undefined): string {
  if (value === undefined) return "nothing";
  const text = formatJson(value);
  return text.length > 60 ? `${text.slice(0, 57)}…` : text;
}

const removalSigns: Readonly<Record<Removal["action"], string>> = { delete: "-", forget: "o", keep: "o", blocked: "!" };

function describeRemoval(removal: Removal): Row {
  const { action, ref, reason } = removal;
  const isThere = action !== "forget" || removal.live !== undefined;
  const words = {
    delete: "",
    forget: isThere ? "stays, and leaves the set: " : "leaves the set: ",
    keep: "stays: ",
    blocked: "not deleted: ",
  } as const;
  return { sign: removalSigns[action], name: formatReference(ref), facts: [words[action] + reason] };
}

function describeRelease({ namespace, name, records, others }: HelmRelease): Row {
  const facts = [
    `${records.length === 1 ? "its record goes" : `its ${records.length} records go`}: the objects are the set's from now on`,
  ];
  if (others.length > 0) facts.push(`stays, and nobody manages it any more: ${others.join(", ")}`);
  return { sign: "-", name: `helm release ${namespace}/${name}`, facts };
}

/** `2 to create, 1 to change, 1 to delete, 96 unchanged` */
function formatSums(plan: Plan): string {
  const count = (...actions: readonly Change["action"][]): number =>
    changesOf(plan).filter(({ action }) => actions.includes(action)).length;
  const blocked = count("blocked") + plan.removals.filter(({ action }) => action === "blocked").length;
  const sums: readonly (readonly [number, string])[] = [
    [count("create"), "to create"],
    [count("change"), "to change"],
    [count("adopt"), "to take over"],
    [count("recreate"), "to recreate"],
    [plan.removals.filter(({ action }) => action === "delete").length, "to delete"],
    [blocked, "blocked"],
    [count("unchanged"), "unchanged"],
  ];
  const known = sums.filter(([number], index) => number > 0 || index === sums.length - 1);
  return known.map(([number, words]) => `${number} ${words}`).join(", ");
}

/** `deployment.apps/web`, as kubectl names objects. */
export function formatResourceName({ group, kind, name }: ObjectRef): string {
  return `${kind.toLowerCase()}${group === "" ? "" : `.${group}`}/${name}`;
}

/** The plan for programs. Values of Secrets are hidden in the differences. */
function planToJson(plan: Plan): JsonValue {
  return {
    set: { ...plan.set },
    changes: changesOf(plan).map((change) => ({
      action: change.action,
      object: { ...change.target.ref },
      ...("differences" in change ? { differences: change.differences.map((difference) => ({ ...difference })) } : {}),
      ...("fields" in change ? { fields: change.fields, consented: change.consented } : {}),
      ...("left" in change && change.left !== undefined && change.left.length > 0
        ? { left: change.left.map((conflict) => ({ ...conflict })) }
        : {}),
      ...(change.action === "blocked"
        ? {
            reason: change.reason,
            remedy: change.remedy,
            conflicts: change.conflicts.map((conflict) => ({ ...conflict })),
          }
        : {}),
    })),
    removals: plan.removals.map(({ action, ref, reason }) => ({ action, object: { ...ref }, reason })),
    releases: plan.releases.map(({ records, ...release }) => ({
      ...release,
      records: records.map(({ ref }) => ({ ...ref })),
    })),
    notes: plan.notes.map((note) => ({ ...note })),
  };
}

/** The plan as `--output` asks for it. */
export function printPlan(plan: Plan, format: OutputFormat, options: Parameters<typeof formatPlan>[1]): string {
  switch (format) {
    case "text":
      return formatPlan(plan, options);
    case "json":
      return `${formatJson(planToJson(plan))}\n`;
    case "yaml":
      return createYamlFormatter({})(planToJson(plan));
    case "name":
      return changesOf(plan)
        .filter(({ action }) => action !== "unchanged")
        .map(({ target }) => `${formatResourceName(target.ref)}\n`)
        .join("");
  }
}
