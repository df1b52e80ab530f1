/** Decides which hook events a parent owes. Nothing here reads the cluster. */
import type { HookEvent } from "@slipway/objects/facts";

type PostEvent = "post-install" | "post-upgrade";

/** How far an install or upgrade has got, and the events whose hooks it still owes. */
export type HookPhase =
  /** The children have never been ready. `taken` has the uids of others' objects in their way: taking one over is an adoption. */
  | { is: "installing"; owed: readonly ["pre-install", ...HookEvent[]]; taken?: readonly string[] | undefined }
  /** The children have not been ready since their last change. */
  | { is: "upgrading"; owed: readonly ["pre-upgrade", ...PostEvent[]] }
  /** The children have been ready, so only the `post-` hooks are left. */
  | { is: "finishing"; owed: readonly PostEvent[] }
  | { is: "resting"; owed: readonly [] };

/** What a parent remembers about its hooks. It is stored before the writes that follow from it. */
export interface HookRecord {
  readonly phase: Readonly<HookPhase>;
  /** The number of upgrades so far. */
  readonly run: number;
  /**
   * The parent's `apiVersion` when it began to owe hooks. The hashes here cover owner references, and must outlast a
   * new version.
   * @default the present one
   */
  readonly apiVersion?: string | undefined;
  /** The ids of the hooks that have succeeded or were skipped. */
  readonly done: readonly string[];
  /** A hash of the children and the upgrade hooks. @default no complete input has been seen */
  readonly input?: string | undefined;
  /** The revision that has rendered `input`. Unlike that hash, it can be compared after a restore. */
  readonly revision?: string | undefined;
  /** For a kind with `scale`: a hash of the revision and the rest of the spec, from which `input` was rendered. */
  readonly settings?: string | undefined;
  /** For a kind with `scale`: a hash of each hook in `input`. */
  readonly forms?: readonly string[] | undefined;
  /** After an upgrade that was only a change of scale: the `forms` that it has not changed, whose hooks do not run. */
  readonly exempt?: readonly string[] | undefined;
  /** Hashes of the children whose `pre-` hooks have succeeded. These are repaired while the others wait for later hooks. */
  readonly released?: readonly string[] | undefined;
  /**
   * Says that the children come from an adoption or a restore. They are settling until they have been ready once.
   * `skippedInRun` is the `run` in which a copy without any child or claim has skipped its install hooks, until a user
   * decides.
   */
  readonly inherited?: { readonly isSettling: boolean; readonly skippedInRun?: number | undefined } | undefined;
  /** The failure of a hook whose object its delete policy removes. */
  readonly failure?: { readonly attempt: string; readonly message: string } | undefined;
  /** The delete events for which the last input had hooks. */
  readonly onDelete?: readonly HookEvent[] | undefined;
  /** A hash of the delete hooks that the server has accepted in a dry run. */
  readonly checked?: string | undefined;
  /** How far the parent's deletion has got. @default the `pre-delete` hooks are still owed */
  readonly deletion?: "children" | "foreground" | "done" | undefined;
}

export const emptyHookRecord: HookRecord = { phase: hookPhaseOwing([]), run: 0, done: [] };

export function hookPhaseOwing(events: readonly HookEvent[], taken?: readonly string[]): HookPhase {
  const post = events.filter((event) => event === "post-install" || event === "post-upgrade");
  const others = events.filter((event) => event !== "pre-install");
  if (events.includes("pre-install")) return { is: "installing", owed: ["pre-install", ...others], taken };
  if (events.includes("pre-upgrade")) return { is: "upgrading", owed: ["pre-upgrade", ...post] };
  return post.length > 0 ? { is: "finishing", owed: post } : { is: "resting", owed: [] };
}

export interface HookFacts extends Pick<HookRecord, "settings" | "forms"> {
  /** Whether only the field that `scale` names has changed. An autoscaler does that often, and needs no migration. */
  readonly isScaleOnly?: boolean | undefined;
  /** A hash of the children and the upgrade hooks, or `undefined` if the render has only a part of them. */
  readonly input: string | undefined;
  readonly revision?: string | undefined;
  /** Whether the parent's spec or code has changed since the previous pass. */
  readonly isEdited: boolean;
  /** Whether a child exists that the parent has neither made nor merely been left, as a claim is. */
  readonly hasInherited: boolean;
  /** Whether the pass creates a child, or changes more than the metadata of one. */
  readonly changesChildren: boolean;
  readonly childUids: readonly string[];
  /** The uids of others' objects that have the names of children. */
  readonly foreignUids: readonly string[];
}

/** The record with which a pass begins. `stored` is `undefined` for a new parent. */
export function hookRecordFor(stored: HookRecord | undefined, facts: HookFacts): HookRecord {
  const { input, foreignUids, childUids } = facts;
  const record = stored ?? { ...emptyHookRecord, phase: hookPhaseOwing(["pre-install", "post-install"]) };
  const revision = input === undefined ? record.revision : facts.revision;
  const isInstalling = record.phase.is === "installing";
  if (stored ? foreignUidsIn(stored).some((uid) => childUids.includes(uid)) : facts.hasInherited) {
    const adopted = { ...emptyHookRecord, run: record.run, input, revision, inherited: { isSettling: true } };
    return facts.changesChildren && input !== undefined ? upgraded(adopted) : adopted;
  }
  const { settings, forms } = input === undefined ? record : facts;
  const phase = hookPhaseOwing(record.phase.owed, foreignUids);
  const next = { ...record, phase, settings, forms, revision, input: input ?? record.input };
  // Restored data needs the migrations of the code that has come since its backup.
  if (record.input === undefined)
    return isInstalling || (record.revision ?? revision) === revision ? next : upgraded(next);
  if (next.input === record.input) return next;
  // Children that are made from the status of others appear one by one, which is a part of coming up.
  if ((isInstalling || record.inherited?.isSettling) && !facts.isEdited) return next;
  // An install stays one, because an upgrade hook may need children that have never been ready, and would delay their repair.
  if (isInstalling) return facts.isScaleOnly ? next : { ...next, run: record.run + 1 };
  return facts.isScaleOnly ? scaled(record, next) : upgraded(next);
}

export function foreignUidsIn({ phase }: HookRecord): readonly string[] {
  return (phase.is === "installing" && phase.taken) || [];
}

/** The record after a change of scale. An upgrade that is under way keeps its `run`, so that what has succeeded in it stays done. */
function scaled(before: HookRecord, next: HookRecord): HookRecord {
  const same = next.forms?.filter((form) => before.forms?.includes(form)) ?? [];
  if (same.length === next.forms?.length) return next;
  if (!before.phase.owed.some((event) => event === "post-upgrade")) return { ...upgraded(next), exempt: same };
  return { ...upgraded(next), run: before.run, exempt: before.exempt?.filter((form) => same.includes(form)) };
}

function upgraded(record: HookRecord): HookRecord {
  const install = record.phase.owed.filter((event) => event === "post-install");
  const phase = hookPhaseOwing(["pre-upgrade", ...install, "post-upgrade"]);
  return { ...record, phase, run: record.run + 1, exempt: undefined };
}
