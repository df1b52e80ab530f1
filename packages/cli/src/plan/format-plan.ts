import {
  type Change,
  type Conflict,
  changesOf,
  formatOrigin,
  type HookStep,
  type Note,
  type Plan,
  type Removal,
} from "@slipway/deploy";
import {
  builtInScope,
  type Difference,
  formatDifference,
  formatJson,
  formatReference,
  formatYamlStream,
  type JsonObject,
  type JsonValue,
  type ObjectRef,
} from "@slipway/objects";
import { remedy, shellWord } from "@slipway/objects/facts";
import { andMore } from "@slipway/objects/internal";
import type { Destination, OutputFormat } from "../flags/set-flags.ts";
import { paint } from "../output/inert.ts";
import { formatAge } from "./age.ts";
import { chooseDifferences } from "./choose-differences.ts";
import { describeAdoption, describeRelease } from "./format-adoption.ts";
import { describeHooks, hooksToJson } from "./format-hooks.ts";
import { formatLines } from "./format-lines.ts";
import { alignColumns, print } from "./print-plan.ts";

/** What the kinds of the input add to a printed plan. */
export interface PlanSection {
  /** Replaces the name of the set, for a plan that involves none. */
  readonly heading?: string | undefined;
  /** The lines that come before the plan's objects. */
  readonly summary: readonly string[];
  text(options: FormatPlanOptions): string;
  readonly data: JsonObject;
  /** Returns the plan without what nobody can read. */
  show(plan: Plan): Plan;
}

export interface FormatPlanOptions {
  readonly section?: PlanSection | undefined;
  /** Show every difference instead of the first few of each object. @default false */
  readonly isComplete?: boolean | undefined;
  /** @default false */
  readonly hasColors?: boolean | undefined;
  readonly now: Date;
  readonly destination: Destination;
}

/** Names are padded to the longest one, up to this width. */
const MAX_WIDTH = 48;

export interface Row {
  readonly sign: keyof typeof colors;
  readonly name: string;
  /** The first is printed next to the name, and the others below it. */
  readonly facts: readonly string[];
  /** The lines of a new object. */
  readonly body?: readonly string[];
}

/** Formats a plan as text: one line per changed object, in apply order, followed by the totals. */
export function formatPlan(plan: Plan, options: FormatPlanOptions): string {
  const summary = options.section?.summary ?? [];
  return [
    formatHeading(plan, options.section),
    formatDestination(options.destination),
    ...(summary.length === 0 ? [] : ["", ...summary, ""]),
    ...plan.notes.map(formatNote),
    ...formatRows(rowsOf(plan, options), options.hasColors),
    ...closingLinesOf(plan),
    "",
  ].join("\n");
}

export function formatHeading({ set }: Plan, section?: PlanSection): string {
  return section?.heading ?? `Plan for set ${set.name} in namespace ${set.namespace}`;
}

export function formatDestination({ server, context }: Destination): string {
  return `Cluster: ${server} (context ${context})`;
}

export function formatNote({ object, text, isWarning }: Plan["notes"][number]): string {
  return `  ${isWarning ? "warning" : "note"}: ${object}: ${text}`;
}

type RowStyle = Pick<FormatPlanOptions, "isComplete" | "now">;

export function rowsOf(plan: Plan, options: RowStyle): readonly Row[] {
  return [
    ...describeHooks(plan.hooks, "pre", options.isComplete),
    ...changesOf(plan).flatMap((change) => describeChange(change, options) ?? []),
    ...plan.removals.map(describeRemoval),
    ...plan.releases.map((release): Row => ({ sign: "-", ...describeRelease(release) })),
    ...describeHooks(plan.hooks, "post", options.isComplete),
  ];
}

export function closingLinesOf(plan: Plan): readonly string[] {
  const remedies = new Set(changesOf(plan).flatMap((change) => ("remedy" in change ? (change.remedy ?? []) : [])));
  return [formatSums(plan), ...remedies, ...describeAdoption(plan)];
}

const colors = {
  "+": "green",
  "~": "yellow",
  "±": "magenta",
  "-": "red",
  "!": "red",
  o: "dim",
  ">": "yellow",
} as const;

export function formatRows(rows: readonly Row[], hasColors = false): string[] {
  return formatEachRow(rows, hasColors).flat();
}

/** Returns the lines of each row, aligned with those of the others. */
export function formatEachRow(rows: readonly Row[], hasColors = false): string[][] {
  const width = Math.min(
    rows.reduce((max, { name }) => Math.max(max, name.length), 0),
    MAX_WIDTH,
  );
  return rows.map(({ sign, name, facts: [first, ...others], body = [] }) => {
    const head = `${sign} ${first === undefined ? name : name.padEnd(width)}`;
    return [
      (hasColors ? paint(colors[sign], head) : head) + (first === undefined ? "" : `  ${first}`),
      ...others.map((fact) => `  ${"".padEnd(width)}  ${fact}`),
      ...body.map((line) => `    ${line}`),
    ];
  });
}

const recreationEffects: Readonly<Record<string, string>> = {
  Service: "its cluster IP, node ports and load balancer address may change",
  StatefulSet: "its pods keep running, and its claims stay",
};

function describeChange(change: Change, options: RowStyle): Row | undefined {
  const name = formatReference(change.target.ref);
  const remarks = "remark" in change && change.remark !== undefined ? [change.remark] : [];
  switch (change.action) {
    case "unchanged": {
      const facts = [
        ...(change.reason === undefined ? [] : [`left alone: it is marked ${change.reason}`]),
        ...describeLeft(change.left),
      ];
      return facts.length === 0 ? undefined : { sign: "o", name, facts };
    }
    case "create": {
      const facts = [
        ...(change.after === undefined ? [] : ["after the current object has finished terminating"]),
        ...remarks,
      ];
      const body = options.isComplete === true ? formatYamlStream([change.target.body]).trimEnd().split("\n") : [];
      return { sign: "+", name, facts, body };
    }
    case "change": {
      const facts = [...describeDifferences(change.differences, options), ...describeLeft(change.left), ...remarks];
      return { sign: "~", name, facts: facts.length > 0 ? facts : ["only the ownership of fields changes"] };
    }
    case "adopt": {
      const whose = change.from.length === 0 ? "currently unmanaged" : `currently managed by ${change.from.join(", ")}`;
      const facts = [
        `adopt: ${whose}`,
        ...remarks,
        ...describeDifferences(change.differences, options),
        ...describeLeft(change.left),
      ];
      return { sign: "~", name, facts };
    }
    case "recreate": {
      const { kind, name: object } = change.target.ref;
      const consent = change.consented ? "" : ` (needs ${remedy("Recreate", shellWord(`${kind}/${object}`))})`;
      const mayLoseData = !change.consented && builtInScope(change.target.ref) === undefined;
      return {
        sign: "±",
        name,
        facts: (mayLoseData ? ["a recreation may delete its data. To keep it, keep the present values."] : []).concat(
          change.fields.map((field) => `recreate: ${field}${consent}`),
          recreationEffects[kind] ?? [],
          describeDifferences(change.differences ?? [], options),
        ),
      };
    }
    case "blocked": {
      const origin = formatOrigin(change.target);
      const where = origin === undefined ? [] : [`at ${origin}`];
      return {
        sign: "!",
        name,
        facts: [`blocked: ${change.reason}`, ...formatConflicts(change.conflicts, options.now), ...where],
      };
    }
  }
}

function describeDifferences(differences: readonly Difference[], { isComplete = false }: RowStyle): string[] {
  const shown = isComplete ? differences : chooseDifferences(differences);
  const left = differences.length - shown.length;
  return [
    ...shown.flatMap((difference) => formatLines(difference, isComplete) ?? formatDifference(difference)),
    ...andMore(left, "see slipway diff"),
  ];
}

/** Describes the fields of the input that are not applied because another manager owns them. */
function describeLeft(left: readonly Conflict[] = []): string[] {
  return left.map(
    ({ field, holder, theirs, ours }) =>
      `${field} stays ${short(theirs)} as set by "${holder}" (the input has ${short(ours)})`,
  );
}

function formatConflicts(conflicts: readonly Conflict[], now: Date): string[] {
  if (conflicts.length === 0) return [];
  const rows = conflicts.map(({ field, holder, since, theirs, ours }) => {
    const age = since === undefined ? "unknown" : `${formatAge(now.getTime() - Date.parse(since))} ago`;
    return [field, holder, age, short(theirs), short(ours)];
  });
  return alignColumns([["FIELD", "HOLDER", "SINCE", "THEIRS", "OURS"], ...rows]);
}

function short(value: JsonValue | undefined): string {
  if (value === undefined) return "nothing";
  const text = formatJson(value);
  return text.length > 60 ? `${text.slice(0, 57)}…` : text;
}

const removalSigns: Readonly<Record<Removal["action"], Row["sign"]>> = {
  delete: "-",
  forget: "o",
  keep: "o",
  blocked: "!",
};

function describeRemoval(removal: Removal): Row {
  const { action, ref, reason } = removal;
  const isThere = action !== "forget" || removal.live !== undefined;
  const words = {
    delete: "",
    forget: isThere ? "kept, but no longer managed: " : "removed from the set: ",
    keep: "kept: ",
    blocked: "not deleted: ",
  } as const;
  return { sign: removalSigns[action], name: formatReference(ref), facts: [words[action] + reason] };
}

/** `2 to create, 1 to change, 1 to delete, 96 unchanged` */
export function formatSums(plan: Plan): string {
  const count = (...actions: readonly Change["action"][]): number =>
    changesOf(plan).filter(({ action }) => actions.includes(action)).length;
  const blocked = count("blocked") + plan.removals.filter(({ action }) => action === "blocked").length;
  const { hooks = [] } = plan;
  const blockedHooks = hooks.filter(({ obstacle }) => obstacle !== undefined).length;
  const sums: readonly (readonly [number, string])[] = [
    [count("create"), "to create"],
    [count("change"), "to change"],
    [count("adopt"), "to adopt"],
    [count("recreate"), "to recreate"],
    [plan.removals.filter(({ action }) => action === "delete").length, "to delete"],
    [hooks.length - blockedHooks, hooks.length - blockedHooks === 1 ? "hook to run" : "hooks to run"],
    [blocked + blockedHooks, "blocked"],
    [count("unchanged"), "unchanged"],
  ];
  const known = sums.filter(([number], index) => number > 0 || index === sums.length - 1);
  return known.map(([number, words]) => `${number} ${words}`).join(", ");
}

/** Returns the plan in machine-readable form, with Secret values masked. */
export function planToJson(whole: Plan, destination: Destination, section?: PlanSection): JsonObject {
  const plan = section?.show(whole) ?? whole;
  return {
    ...section?.data,
    cluster: { ...destination },
    set: { ...plan.set },
    changes: plan.stages.flatMap(({ items }, stage) =>
      items.map((change) => ({
        stage,
        action: change.action,
        origin: formatOrigin(change.target),
        ...("remark" in change ? { remark: change.remark } : {}),
        object: { ...change.target.ref },
        ...("differences" in change
          ? { differences: (change.differences ?? []).map((difference) => ({ ...difference })) }
          : {}),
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
    ),
    removals: plan.removals.map(removalToJson),
    releases: plan.releases.map(({ records, ...release }) => ({
      ...release,
      records: records.map(({ ref }) => ({ ...ref })),
    })),
    ...hooksToJson(plan.hooks),
    notes: plan.notes.map((note) => ({ ...note })),
  };
}

/** The plan as `--output` asks for it. */
export function printPlan(plan: Plan, format: OutputFormat, options: Parameters<typeof formatPlan>[1]): string {
  const written = changesOf(plan).filter(({ action }) => action !== "unchanged");
  const refs = [...written.map(({ target }) => target.ref), ...deletedRefs(plan.removals)];
  const { destination, section } = options;
  return print(format, {
    text: () => formatPlan(section?.show(plan) ?? plan, options) + (section?.text(options) ?? ""),
    value: () => planToJson(plan, destination, section),
    refs,
  });
}

/** Prints what deleting a set will do. Only the objects that stay need a reason. */
export function printRemovals(
  { set, destination }: { readonly set: Plan["set"]; readonly destination: Destination },
  removals: readonly Removal[],
  format: OutputFormat,
  hooks: readonly HookStep[] = [],
  notes: readonly Note[] = [],
): string {
  const heading =
    removals.length + hooks.length === 0
      ? []
      : [`Plan to delete set ${set.name} in namespace ${set.namespace}`, formatDestination(destination)];
  const rows = removals.map((removal) => ({
    ...describeRemoval(removal),
    ...(removal.action === "delete" && { facts: [] }),
  }));
  return print(format, {
    text: () =>
      [
        ...heading,
        ...notes.map(formatNote),
        ...formatRows([...describeHooks(hooks, "pre"), ...rows, ...describeHooks(hooks, "post")]),
        "",
      ].join("\n"),
    value: () => ({
      cluster: { ...destination },
      set: { ...set },
      removals: removals.map(removalToJson),
      ...hooksToJson(hooks),
      ...(notes.length > 0 && { notes: notes.map((note) => ({ ...note })) }),
    }),
    refs: deletedRefs(removals),
  });
}

export function deletedRefs(removals: readonly Removal[]): ObjectRef[] {
  return removals.filter(({ action }) => action === "delete").map(({ ref }) => ref);
}

function removalToJson({ action, ref, reason }: Removal): JsonValue {
  return { action, object: { ...ref }, reason };
}
