import type { ObjectTree } from "@slipway/applications/explain";
import { objectsAt } from "@slipway/objects";
import type { ObjectOf } from "./claims.ts";

/**
 * Overrules a status that says ready although a descendant is gone, as it does until a controller has noticed. A child
 * that is meant to be gone, such as a completed Job or the child of a deleted parent, leaves the tree instead.
 */
export function judgeMissingChildren(node: ObjectTree, objectOf: ObjectOf): ObjectTree {
  const dispensable = objectsAt(objectOf(node), "status", "children").filter(
    ({ isComplete, prune }) => isComplete === true || prune !== undefined,
  );
  const mayBeGone = ({ kind, name }: ObjectTree): boolean =>
    objectOf(node)?.metadata.deletionTimestamp !== undefined ||
    // Helm keeps no record of which Jobs have completed.
    (kind === "Job" && node.kind === "HelmRelease") ||
    dispensable.some((each) => each.kind === kind && each.name === name);
  const children = node.children
    .filter((child) => child.state !== "missing" || !mayBeGone(child))
    .map((child) => judgeMissingChildren(child, objectOf));
  const [missing] = children.flatMap(missingIn);
  if (node.state !== "ready" || missing === undefined) return { ...node, children };
  return { ...node, state: "waiting", message: `${missing.kind} ${missing.name} is missing`, children };
}

export function missingIn(node: ObjectTree): ObjectTree[] {
  return node.state === "missing" ? [node] : node.children.flatMap(missingIn);
}
