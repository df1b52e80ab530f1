/** Decides which hook events a parent owes. Nothing here reads the cluster. */
import type { HookEvent } from "@slipway/objects/facts";

/** What a parent remembers about its hooks. It is stored before the writes that follow from it. */
export interface HookRecord {
  /** The number of upgrades so far. */
  readonly run: number;
  /** The events of the present install or upgrade. The `pre-` events leave when the `post-` hooks begin. */
  readonly owed: readonly HookEvent[];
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
  /** Present if the upgrade is only a change of scale: the forms of the hooks that it has not changed, and that do not run. */
  readonly exempt?: readonly string[] | undefined;
  /** Hashes of the children whose `pre-` hooks have succeeded. These are repaired while later hooks hold up the others. */
  readonly released?: readonly string[] | undefined;
  /** The uids of others' objects that were in the way of the install. Taking one over makes it an adoption. */
  readonly taken?: readonly string[] | undefined;
  /** Whether the children come from an adoption or a restore, so that hook objects of the former owner may exist. */
  readonly inherits?: boolean | undefined;
  /** Whether inherited children have yet to become ready for the first time. */
  readonly isSettling?: boolean | undefined;
  /** The `run` in which a copy without any child or claim has skipped its install hooks, until a user decides about them. */
  readonly skippedInRun?: number | undefined;
  /** The failure of a hook whose object its delete policy removes. */
  readonly failure?: { readonly attempt: string; readonly message: string } | undefined;
  /** The delete events for which the last input had hooks. */
  readonly onDelete?: readonly HookEvent[] | undefined;
  /** A hash of the delete hooks that the server has accepted in a dry run. */
  readonly checked?: string | undefined;
  /** How far the parent's deletion has got. @default the `pre-delete` hooks are still owed */
  readonly deletion?: "children" | "foreground" | "done" | undefined;
}

export interface HookFacts extends Pick<HookRecord, "settings" | "forms"> {
  /** Whether only the field that `scale` names has changed. An autoscaler does that often, and needs no migration. */
  readonly isScaleOnly?: boolean | undefined;
  /** `undefined` if the input is only a part of the children. */
  readonly input: string | undefined;
  readonly revision?: string | undefined;
  /** Whether the parent's spec or code has changed since the previous pass. */
  readonly isEdited: boolean;
  /** Whether a child exists that the parent has neither made nor merely been left, as a claim is. */
  readonly hasInherited: boolean;
  /** Whether the pass creates a child, or changes more than the metadata of one. */
  readonly changesChildren: boolean;
  readonly childUids: readonly string[];
  /** Those of others' objects that have the names of children. */
  readonly foreignUids: readonly string[];
}

/** The record with which a pass begins. */
export function recordFor(stored: HookRecord | undefined, facts: HookFacts): HookRecord {
  const { input, foreignUids } = facts;
  const record = stored ?? { run: 0, owed: ["pre-install", "post-install"], done: [] };
  const revision = input === undefined ? record.revision : facts.revision;
  const isAdopted = stored ? stored.taken?.some((uid) => facts.childUids.includes(uid)) : facts.hasInherited;
  if (isAdopted) {
    const adopted: HookRecord = {
      run: record.run,
      owed: [],
      done: [],
      input,
      revision,
      inherits: true,
      isSettling: true,
    };
    return facts.changesChildren && input !== undefined ? upgraded(adopted) : adopted;
  }
  const isInstalling = record.owed.includes("pre-install");
  const taken = isInstalling && foreignUids.length > 0 ? foreignUids : undefined;
  const { settings, forms } = input === undefined ? record : facts;
  const next = { ...record, taken, settings, forms, revision, input: input ?? record.input };
  // Restored data needs the migrations of the code that has come since its backup.
  if (record.input === undefined)
    return isInstalling || (record.revision ?? revision) === revision ? next : upgraded(next);
  if (next.input === record.input) return next;
  // Children that are made from the status of others appear one by one, which is a part of coming up.
  if ((isInstalling || record.isSettling) && !facts.isEdited) return next;
  if (facts.isScaleOnly) return scaled(record, next);
  // A hook that is only for upgrades may need children that have never been ready, and would hold up their repair.
  return isInstalling ? { ...next, run: record.run + 1 } : upgraded(next);
}

/** An install or upgrade that is under way keeps its `run`, so that what has succeeded in it stays done. */
function scaled(before: HookRecord, next: HookRecord): HookRecord {
  const same = next.forms?.filter((form) => before.forms?.includes(form)) ?? [];
  if (same.length === next.forms?.length || before.owed.includes("pre-install")) return next;
  if (!before.owed.includes("post-upgrade")) return { ...upgraded(next), exempt: same };
  return { ...upgraded(next), run: before.run, exempt: before.exempt?.filter((form) => same.includes(form)) };
}

function upgraded(record: HookRecord): HookRecord {
  const install = record.owed.filter((event) => event === "post-install");
  return { ...record, run: record.run + 1, owed: ["pre-upgrade", ...install, "post-upgrade"], exempt: undefined };
}
