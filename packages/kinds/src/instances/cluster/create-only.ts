/** Applies that only create. A plain one would take over an object that has appeared since its name was checked. */

import { ApiStatusError, builtInScope, type GroupKind, type KubeClient } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { hasStatusCode } from "@slipway/objects/facts";

/** Whether {@link createOnlyClient} works for a kind. Only kube-apiserver's own storage is known to honour its precondition. */
export function canCreateOnly(ref: GroupKind): boolean {
  return builtInScope(ref) !== undefined;
}

/**
 * A client whose applies fail with a conflict if the object exists. They carry a version that no object has, which
 * kube-apiserver ignores when it creates one.
 *
 * @param wasJustRead whether the name was free a moment ago, so that the apply may do without the version if that is refused
 * @see https://github.com/kubernetes/kubernetes/issues/106745
 */
export function createOnlyClient(client: KubeClient, wasJustRead: boolean): KubeClient {
  return {
    ...client,
    async apply(object, options) {
      if (!canCreateOnly(refOf(object))) return client.apply(object, options);
      try {
        return await client.apply({ ...object, metadata: { ...object.metadata, resourceVersion: "1" } }, options);
      } catch (error) {
        if (wasJustRead && refusesVersion(error)) return client.apply(object, options);
        throw error;
      }
    },
  };
}

/** Whether the server has refused the made-up `resourceVersion` itself, as an admission policy may. */
function refusesVersion(error: unknown): boolean {
  return ApiStatusError.isApiStatusError(error) && !hasStatusCode(error, 409) && /resourceVersion/i.test(error.message);
}
