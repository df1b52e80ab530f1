import { formatJson, formatReference, isSecret, SlipwayError, sortMembers } from "@slipway/objects";
import {
  eventsOf,
  type HookEvent,
  isForUpgrade,
  isHook,
  isNamespace,
  rollsOut,
  whyUnusable,
} from "@slipway/objects/facts";
import { sha256 } from "../inventory/digest.ts";
import type { HookState } from "../inventory/hook-state.ts";
import { ownerOf } from "../inventory/owners.ts";
import type { StoredRecord } from "../inventory/record-store.ts";
import { survey } from "../live/survey.ts";
import { CONCURRENCY, mapBounded } from "../live/timing.ts";
import type { Change, Note, Removal } from "../model/change.ts";
import type { HookStep } from "../model/hook.ts";
import type { Target } from "../model/target.ts";
import type { ExamineContext } from "./examine-context.ts";
import { examineCreation } from "./examine-creation.ts";
import type { HelmRelease } from "./helm-releases.ts";
import { stepsOfRun } from "./hook-order.ts";
import type { PlanOptions } from "./options.ts";
import type { ApplyOrder } from "./order.ts";
import type { GivenHook } from "./prepare.ts";

export interface HookPlan {
  /** Even those without hooks are followed, so that an interrupted install is not taken for an upgrade. */
  readonly events: readonly HookEvent[];
  /** In the order of running. */
  readonly steps: readonly HookStep[];
  /** What the record says while the run is under way. */
  readonly state: HookState;
  /** All valid hooks of the input, tests aside. */
  readonly targets: readonly Target[];
  /** What to store with the set; `undefined` leaves it as it is. */
  readonly deleteHooks: readonly Target[] | undefined;
  readonly notes: readonly Note[];
}

/** What the run does to the members of the set. */
interface Situation {
  readonly changes: readonly Change[];
  readonly removals: readonly Removal[];
  readonly releases: readonly HelmRelease[];
  readonly stored: StoredRecord;
  readonly order: ApplyOrder;
}

/**
 * Decides which Helm hooks a run starts.
 *
 * @throws {SlipwayError} `INVALID_OBJECT` for invalid hooks, unless the run skips hooks.
 */
export async function planHooks(
  given: readonly GivenHook[],
  situation: Situation,
  options: PlanOptions,
  context: ExamineContext,
): Promise<HookPlan> {
  const { runsHooks = true, onlyAdopts = false, prunes = true, selects } = options;
  const { hooks: before = { owed: [] } } = situation.stored;
  const usable = given.filter(({ events }) => whyUnusable(events) === undefined);
  const problems = usable.flatMap(({ problem }) => problem ?? []);
  if (runsHooks && problems.length > 0) throw new SlipwayError(problems.join("\n"), { code: "INVALID_OBJECT" });
  const targets = usable.flatMap(({ target }) => target ?? []);
  const selected = targets.filter((target) => selects?.(target) ?? true);

  const digests = digestsOf(selected);
  // A hook that is merely new proves nothing: its name may be random, or the chart may render it only for upgrades.
  const hasNewHooks = Object.entries(digests).some(([key, digest]) => (before.digests?.[key] ?? digest) !== digest);
  const due =
    runsHooks && !onlyAdopts && targets.length > 0
      ? dueEvents(situation, hasNewHooks, options.isRollback === true)
      : [];
  const members = new Set(situation.changes.map(({ target }) => target.key));
  const steps = stepsOfRun(due, selected, members, situation.order);

  const deleteHooks = targets.filter(({ body }) => eventsOf(body).some((event) => event.endsWith("-delete")));
  const isWhole = prunes && selects === undefined && !onlyAdopts;
  const hasCreations = situation.changes.some(({ action }) => action === "create") && !due.includes("post-install");
  const describe = ({ events, target }: GivenHook): string | undefined => {
    const reason = whyUnusable(events) ?? (runsHooks ? undefined : "--no-hooks skips Helm hooks");
    if (reason !== undefined) return `left out: ${reason}`;
    if (target === undefined || steps.some((step) => step.target === target)) return undefined;
    if (deleteHooks.includes(target)) return "a Helm hook that is stored, and runs when the set is deleted";
    if (!selected.includes(target)) return "left out: the selector does not match this Helm hook";
    if (events.every((event) => event.endsWith("-install")))
      return hasCreations ? "left out: it is an install hook, and the set already exists" : undefined;
    const isUnseen = before.digests?.[target.key] === undefined && due.length === 0 && isForUpgrade(target.body);
    return isUnseen ? "a Helm hook that runs with the next change" : undefined;
  };
  const seen = { ...(selects !== undefined && before.digests), ...digests };
  const isSeen = !onlyAdopts && (due.length > 0 || !runsHooks || targets.length === 0);
  return {
    events: due,
    steps: await examineSteps(steps, context),
    state: {
      ...before,
      owed: onlyAdopts ? before.owed : due,
      ...(isSeen && { digests: Object.keys(seen).length > 0 ? seen : undefined }),
    },
    targets,
    deleteHooks: deleteHooks.length > 0 || (isWhole && before.deleteHooks !== undefined) ? deleteHooks : undefined,
    notes: given.flatMap((hook) => {
      const text = describe(hook);
      return text === undefined ? [] : [{ object: formatReference(hook.reference), text }];
    }),
  };
}

function dueEvents(situation: Situation, hasNewHooks: boolean, isRollback: boolean): readonly HookEvent[] {
  const { changes, removals, stored } = situation;
  const owed = (stored.hooks?.owed ?? []).filter((event) => event !== "post-delete");
  if (!isRollback && (owed.includes("pre-install") || isNew(situation))) return ["pre-install", "post-install"];
  const isInstalling = owed.includes("post-install");
  const isChanged =
    hasNewHooks ||
    removals.some(({ action }) => action === "delete") ||
    changes.some((change) => {
      if (change.action === "create") return !isInstalling;
      // Adopting rewrites the marks of the former owner.
      if (change.action === "adopt") return change.differences.some(({ path }) => !path.startsWith("metadata"));
      return change.action !== "unchanged";
    });
  if (isRollback) return isChanged || owed.length > 0 ? ["pre-rollback", "post-rollback"] : [];
  if (!isChanged) return owed;
  return isInstalling ? ["pre-upgrade", "post-install", "post-upgrade"] : ["pre-upgrade", "post-upgrade"];
}

/** What Helm or another tool has installed is not installed again. A claim or a namespace that was kept does not count. */
function isNew({ changes, releases, stored }: Situation): boolean {
  const isDeleted =
    stored.hooks?.owed.includes("post-delete") === true &&
    [...stored.record.values()].every(({ ref }) => isNamespace(ref));
  return (
    (stored.parent === undefined || isDeleted) &&
    releases.every(({ records }) => records.length === 0) &&
    !changes.some((change) => "live" in change && change.live !== undefined && rollsOut(change.target.ref))
  );
}

/** Leaves out metadata and Secrets: charts fill them at random, and the record must not help to guess a password. */
function digestsOf(hooks: readonly Target[]): Record<string, string> {
  const entries = hooks
    .filter(({ body }) => isForUpgrade(body))
    .map(({ key, body }) => {
      const content = isSecret(body) ? "" : formatJson(sortMembers({ ...body, metadata: null }));
      return [key, sha256(content).slice(0, 22)];
    });
  return Object.fromEntries(entries);
}

/** Finds the hooks that the server would refuse, or that would replace an object of another owner. */
async function examineSteps(steps: readonly HookStep[], context: ExamineContext): Promise<readonly HookStep[]> {
  const { client, kinds, signal, manager, adopts } = context;
  const refs = steps.map(({ target }) => target.ref);
  const { live } = await survey(refs, client, kinds, signal);
  return mapBounded(steps, CONCURRENCY, async (step) => {
    const found = live.get(step.target.key);
    if (found === undefined) {
      const change = await examineCreation(step.target, context);
      return change.action === "blocked" ? { ...step, obstacle: change.reason } : step;
    }
    const owner = adopts || isHook(found) ? undefined : ownerOf(found, manager);
    return owner === undefined ? step : { ...step, obstacle: `it belongs to ${owner.name}. ${owner.advice}` };
  });
}
