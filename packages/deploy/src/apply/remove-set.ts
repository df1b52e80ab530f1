import { isBefore, isNamespace } from "@slipway/objects/facts";
import { deleteRecord, readRecord, type StoredRecord } from "../inventory/record-store.ts";
import { deleteHistory } from "../inventory/revision-store.ts";
import { survey } from "../live/survey.ts";
import type { Removal } from "../model/change.ts";
import type { HookStep } from "../model/hook.ts";
import { masked } from "../model/printable-step.ts";
import { withoutHooksOnMoved } from "../plan/moved-hooks.ts";
import { hasProtected } from "../plan/protected-members.ts";
import { confirmRemovals, planRemovals } from "../plan/prune.ts";
import { keepDeleteHooks, planDeleteHooks } from "./keep-delete-hooks.ts";
import type { DeleteOptions } from "./options.ts";
import { removeObjects } from "./remove-objects.ts";
import type { Run } from "./run.ts";
import { runHooks } from "./run-hooks.ts";

/** Deletes all members of a set, and then its record. */
export async function removeSet(run: Run, confirm: DeleteOptions["confirm"]): Promise<void> {
  const { set, mayDelete = () => true } = run.options;
  const { client, signal } = run.context;
  const kinds = await client.kinds({ signal });
  const stored = await readRecord(client, set, { signal });
  const present = await survey(
    Array.from(stored.record.values(), ({ ref }) => ref),
    client,
    kinds,
    signal,
  );
  const pruning = { ...run.context, set, kinds, desired: new Map(), mayDelete, isDeletion: true };
  const planned = await planRemovals(stored.record, present, pruning);
  const due = hasProtected(planned) ? [] : await planDeleteHooks(stored.hooks, run);
  const { removals, hooks, skipped } = await withoutHooksOnMoved(planned, due, pruning);
  if (confirm !== undefined && !(await run.ask(() => confirm(removals.map(masked), hooks.map(masked), skipped))))
    return;
  if (stored.parent === undefined) return run.finish();

  const isHome = ({ action, ref }: Removal): boolean =>
    action === "delete" && isNamespace(ref) && ref.name === set.namespace;
  const home = await run.locked(stored, async (isStale) => {
    if (isStale) return undefined;
    const current = await confirmRemovals(removals, stored.record, pruning);
    if (hasProtected(current)) return current.filter(({ action }) => action === "blocked"); // they are only reported
    if ((await withoutHooksOnMoved(current, hooks, pruning)).skipped.length > 0) return undefined;
    await removeMembers(
      current.filter((removal) => !isHome(removal)),
      hooks,
      skipped.length === 0 ? stored : await dropHooks(stored, run),
      run,
    );
    return current.filter(isHome);
  });
  if (home === undefined) return removeSet(run, confirm); // another run has changed the set, or a member has just moved
  // The home namespace contains the lease, so it is deleted after the release. It takes the record with it.
  if (run.mayContinue) await removeObjects(home, run.context);
  run.finish();
}

/** The moved members leave the record, so a run that finishes an interrupted deletion could not know to skip the hooks. */
async function dropHooks(stored: StoredRecord, run: Run): Promise<StoredRecord> {
  run.warn("the delete hooks are dropped, because members of the set have moved");
  const written = await run.writeRecord(stored.record, { ...stored, hooks: undefined });
  await keepDeleteHooks([], run);
  return written;
}

/** The record and the stored hooks stay until the last hook has succeeded, so that the next run can finish. */
async function removeMembers(
  members: readonly Removal[],
  hooks: readonly HookStep[],
  read: StoredRecord,
  run: Run,
): Promise<void> {
  const { client, signal } = run.context;
  const [before, after] = [hooks.filter(({ event }) => isBefore(event)), hooks.filter(({ event }) => !isBefore(event))];
  if (!(await runHooks(before, run, { isMember: (key) => read.record.has(key) }))) return;
  const stored =
    hooks.length === 0
      ? read
      : await run.writeRecord(read.record, { ...read, hooks: { ...read.hooks, owed: ["post-delete"] } });
  const isNeeded = ({ ref }: Removal): boolean =>
    isNamespace(ref) && after.some(({ target }) => target.ref.namespace === ref.name);
  const first = await removeObjects(
    members.filter((member) => !isNeeded(member)),
    run.context,
  );
  const isDone = await runHooks(after, run);
  const gone = new Set([...first, ...(isDone ? await removeObjects(members.filter(isNeeded), run.context) : [])]);
  const left = new Map([...stored.record].filter(([key]) => !gone.has(key)));
  const hasEnded = isDone && (left.size === 0 || run.mayContinue);
  if (left.size === 0 && isDone && !(await deleteHistory(client, run.options.set, { signal })))
    run.warn("the history of the set stays, because you are not allowed to delete its Secrets");
  if (left.size === 0 && isDone) await deleteRecord(client, run.options.set, stored, { signal });
  else if (gone.size > 0 || (hasEnded && stored.hooks !== undefined))
    await run.writeRecord(left, hasEnded ? { ...stored, hooks: undefined } : stored);
  if (hasEnded && stored.hooks?.deleteHooks === "stored") await keepDeleteHooks([], run);
}
