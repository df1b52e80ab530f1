/** Objects that run before their instance is ordered. */

import { refOf } from "@slipway/objects/cluster";
import type { Live } from "../support/live.ts";
import { childrenOf } from "./children.ts";
import { consentMark, isLegacy, keyOf, type Place } from "./objects.ts";
import { tenantKinds, type World } from "./world.ts";

const objectsAt = (world: World, at: Place) => tenantKinds.flatMap(({ kind }) => world.find(kind, at) ?? []);

/** Creates by hand what an instance would render, with a password of its own and a field that the kind does not set. */
export async function runByHand(world: World, at: Place): Promise<void> {
  const isTaken = objectsAt(world, at).length > 0 || world.passwords.has(keyOf(at));
  if (isTaken || world.find("ResourceQuota", { ...at, name: "limits" })) return;
  const spec = { image: "web:0", replicas: 1, volume: true, note: "by hand" };
  for (const object of childrenOf(at.name ?? "", spec, { release: 0 }, `chosen-for-${keyOf(at)}`) as Live[]) {
    const metadata = { ...at, labels: { legacy: "yes" } };
    await world.admin.create({ ...object, metadata }, { fieldManager: "kubectl-create" });
  }
}

export async function consent(world: World, at: Place): Promise<void> {
  for (const object of objectsAt(world, at).filter(isLegacy)) {
    const value = { ...object.metadata.annotations, [consentMark]: `App.acme.example/${at.name}` };
    const operations = [{ op: "add", path: "/metadata/annotations", value }] as const;
    await world.admin.patch(refOf(object), operations, { fieldManager: "kubectl-annotate" });
  }
}
