/** Creates and edits instances. */
import type { JsonObject } from "@slipway/objects";
import { instanceLabel } from "../../../packages/kinds/src/definition/names.ts";
import { instanceIdOf } from "../../../packages/kinds/src/record/parent.ts";
import type { Fleet, Tree } from "./fleet.ts";
import type { Order, Trouble } from "./history.ts";
import { definitionNameOf, group, type KindName } from "./kinds.ts";
import { rootOf } from "./view.ts";

export function order(fleet: Fleet, { tree: key, kind, lacksStore = false, hasOption = false }: Order): void {
  if (fleet.trees.has(key)) return;
  const tree: Tree = { key, kind, namespace: key.replace(/\/.*/, ""), members: new Map(), codes: {}, hasOption };
  fleet.trees.set(key, tree);
  createMember(fleet, tree, kind, { lacksStore });
}

export function createMember(fleet: Fleet, tree: Tree, kind: KindName, spec: JsonObject = {}): void {
  const [namespace = "", name = ""] = tree.key.split("/");
  const labels =
    kind === tree.kind ? {} : { [instanceLabel]: instanceIdOf({ namespace, name }, definitionNameOf(tree.kind)) };
  const creationTimestamp = new Date(fleet.clock.nowMs).toISOString();
  const metadata = {
    namespace,
    name,
    labels,
    creationTimestamp,
    uid: `${kind}-${name}-${fleet.clock.nowMs}`,
    generation: 1,
  };
  fleet.storeInstance(tree, kind, { apiVersion: `${group}/v1`, kind, metadata, spec });
}

export function addStore(fleet: Fleet, tree: Tree): void {
  const root = rootOf(tree);
  const metadata = { ...root.metadata, generation: (root.metadata.generation ?? 0) + 1 };
  if (root.spec.lacksStore) fleet.storeInstance(tree, tree.kind, { ...root, metadata, spec: { lacksStore: false } });
}

export function edit(fleet: Fleet, tree: Tree, newField = false): void {
  const root = rootOf(tree);
  const metadata = { ...root.metadata, generation: (root.metadata.generation ?? 0) + 1 };
  fleet.storeInstance(tree, tree.kind, { ...root, metadata, spec: { ...root.spec, newField } });
}

export function setTrouble(tree: Tree, trouble: Trouble | undefined): void {
  tree.trouble = trouble;
}

export function deleteJobs({ trees }: Fleet): void {
  for (const { members } of trees.values())
    for (const member of members.values()) member.job &&= { ...member.job, outcome: "has no result" };
}

export function setPaused(fleet: Fleet, tree: Tree, isPaused: boolean): void {
  const root = rootOf(tree);
  const annotations = isPaused ? { "slipway/paused": "true" } : {};
  fleet.storeInstance(tree, tree.kind, { ...root, metadata: { ...root.metadata, annotations } });
}
