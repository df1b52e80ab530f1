/** Opens and closes the gates in the cluster. `renderer.ts` reads them as a kind would. */

import { refOf } from "@slipway/objects/cluster";
import { closedMark, type Gate } from "./children.ts";
import { isLegacy, type Place } from "./objects.ts";
import type { World } from "./world.ts";

/** The objects that bear the mark of a closed gate. Any other gate is closed while a ServiceAccount with its name exists. */
const bearers: Partial<Record<Gate, readonly [kind: string, member: "labels" | "annotations"]>> = {
  labels: ["App", "labels"],
  annotations: ["App", "annotations"],
  observed: ["ConfigMap", "annotations"],
};

const accountOf = ({ namespace, name }: Place, gate: Gate) => ({ namespace, name: `${name}-${gate}` });

export function isOpen(world: World, at: Place, gate: Gate): boolean {
  const [kind, member] = bearers[gate] ?? [];
  if (kind === undefined || member === undefined) return !world.find("ServiceAccount", accountOf(at, gate));
  return world.find(kind, at)?.metadata[member]?.[closedMark] === undefined;
}

export async function toggle(world: World, at: Place, gate: Gate): Promise<unknown> {
  const [kind, member] = bearers[gate] ?? [];
  if (kind === undefined || member === undefined) {
    const account = accountOf(at, gate);
    if (!isOpen(world, at, gate)) return world.remove(world.find("ServiceAccount", account));
    const metadata = { ...account, labels: { [closedMark]: account.name } };
    return world.admin.create({ apiVersion: "v1", kind: "ServiceAccount", metadata });
  }
  const object = world.find(kind, at);
  if (object === undefined || isLegacy(object)) return undefined;
  const { [closedMark]: mark, ...others } = (await world.fetch(object)).metadata[member] ?? {};
  const value = mark === undefined ? { ...others, [closedMark]: "yes" } : others;
  return world.admin.patch(refOf(object), [{ op: "add", path: `/metadata/${member}`, value }], {
    fieldManager: "gate",
  });
}
