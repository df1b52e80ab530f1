import type { ObjectTree } from "@slipway/applications/explain";
import type { KubernetesObject } from "@slipway/objects";
import { isProtected } from "@slipway/objects/internal";
import { applicationGroup } from "./served-schemas.ts";

type Verdict = Pick<ObjectTree, "state" | "message">;

/** Reasons that Kubernetes retries forever, so a deployment goes on waiting. The dashboard shows them as failures. */
const retried = /\b(?:\w+BackOff|ErrImage\w+|InvalidImageName|CreateContainer\w*Error)\b/;

export function shownVerdict({ state, message }: Verdict): Verdict {
  return { state: state === "waiting" && retried.test(message) ? "failed" : state, message };
}

/** The label has no effect on an application, which the controller's admission policy does not cover. */
export function isShownProtected(object: KubernetesObject): boolean {
  return isProtected(object) && !object.apiVersion.startsWith(`${applicationGroup}/`);
}

/** Leaves out the bookkeeping of Kubernetes while nothing is wrong with it. */
export function shownTree(node: ObjectTree): ObjectTree {
  const isBookkeeping = ({ kind, state, children }: ObjectTree): boolean =>
    state === "ready" && children.length === 0 && ["ControllerRevision", "EndpointSlice", "ReplicaSet"].includes(kind);
  const children = node.children.filter((child) => !isBookkeeping(child)).map(shownTree);
  const waitsForFailedChild = node.state === "waiting" && children.some(({ state }) => state === "failed");
  return { ...node, state: waitsForFailedChild ? "failed" : shownVerdict(node).state, children };
}
