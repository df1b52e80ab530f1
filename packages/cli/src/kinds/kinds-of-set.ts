/** The kinds in the revisions of a set, and what has become of them, since `kinds undo` and `kinds resume` leave the set alone. */
import { type Revision, readRecord, readRevision } from "@slipway/deploy/internal";
import { type KindDefinition, kindDefinitionKind } from "@slipway/kinds/definitions";
import { isKindDefinition } from "@slipway/kinds/operations";
import { type RevisionState, revisionStateOf } from "@slipway/kinds/release";
import { isJsonObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import type { ClusterAccess } from "../flags/set-flags.ts";

export type KindRevision = {
  readonly kind: string;
  readonly name: string;
  readonly state: RevisionState;
};

interface KindsOfSet {
  /** By the number of the set's revision. */
  readonly byRevision: ReadonlyMap<number, readonly KindRevision[]>;
  /** As the cluster has them now. */
  readonly definitions: readonly KindDefinition[];
}

export async function readKindsOfSet(
  revisions: readonly Revision[],
  { client, set }: ClusterAccess,
  signal: AbortSignal,
): Promise<KindsOfSet> {
  const byRevision = new Map<number, KindRevision[]>();
  const { record } = await readRecord(client, set, { signal });
  const refs = [...record.values()].map(({ ref }) => ref).filter(({ group }) => group === kindDefinitionKind.group);
  if (refs.length === 0) return { byRevision, definitions: [] };
  const { revisionOf } = await import("@slipway/kinds/controller");
  const live = new Map<string | undefined, KindDefinition | undefined>();
  for (const ref of refs) live.set(ref.name, (await client.get(ref, { signal })) as KindDefinition | undefined);
  for (const revision of revisions) {
    const compiled = await readRevision(client, set, revision, { signal }).catch(() => []); // rollback reports damage
    const definitions = compiled
      .map(({ value }) => value.toJSON())
      .filter(isJsonObject)
      .filter(isKindDefinition);
    for (const definition of definitions) {
      const { name: key } = definition.metadata;
      if (!live.has(key))
        live.set(key, (await client.get(refOf(definition), { signal })) as KindDefinition | undefined);
      const present = live.get(key);
      if (present === undefined) continue;
      const { name } = await revisionOf(definition, present);
      const entry = { kind: definition.spec.kind, name, state: revisionStateOf(name, present) };
      byRevision.set(revision.number, [...(byRevision.get(revision.number) ?? []), entry]);
    }
  }
  return { byRevision, definitions: [...live.values()].filter((each) => each !== undefined) };
}

/** Whether a kind of a set's revision has been withdrawn or stopped since its run. */
export function hasSetback(kinds: readonly KindRevision[] = []): boolean {
  return kinds.some(({ state }) => state === "withdrawn" || state === "stopped");
}
