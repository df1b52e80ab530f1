import { deleteRecord, readRecord, type StoredRecord } from "../inventory/record-store.ts";
import { survey } from "../live/survey.ts";
import type { Removal } from "../model/change.ts";
import { masked } from "../model/secret-values.ts";
import { isNamespace } from "../model/target.ts";
import { confirmRemovals, planRemovals } from "../plan/prune.ts";
import type { DeleteOptions } from "./options.ts";
import { removeObjects } from "./remove-objects.ts";
import type { Run } from "./run.ts";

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
  const removals = await planRemovals(stored.record, present, pruning);
  if (confirm !== undefined && !(await run.ask(() => confirm(removals.map(masked))))) return;
  if (stored.parent === undefined) return run.finish();

  const isHome = ({ action, ref }: Removal): boolean =>
    action === "delete" && isNamespace(ref) && ref.name === set.namespace;
  const home = await run.locked(stored, async (isStale) => {
    if (isStale) return undefined;
    const current = await confirmRemovals(removals, stored.record, pruning);
    await removeMembers(
      current.filter((removal) => !isHome(removal)),
      stored,
      run,
    );
    return current.filter(isHome);
  });
  if (home === undefined) return removeSet(run, confirm); // another run has changed the set
  // The home namespace contains the lease, so it is deleted after the release. It takes the record with it.
  if (run.mayContinue) await removeObjects(home, run.context);
  run.finish();
}

async function removeMembers(members: readonly Removal[], stored: StoredRecord, run: Run): Promise<void> {
  const { client, signal } = run.context;
  const gone = await removeObjects(members, run.context);
  const left = new Map([...stored.record].filter(([key]) => !gone.has(key)));
  if (left.size === 0) await deleteRecord(client, run.options.set, stored, { signal });
  else if (gone.size > 0) await run.writeRecord(left, stored);
}
