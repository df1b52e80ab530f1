import { type ApiRequest, type Authenticator, type RequestHandler, requestInfo } from "@slipway/apiserver/generic";
import type { FindNamespace } from "@slipway/apiserver/generic/node";
import { formatJson, unknownResource } from "@slipway/objects";

/** The namespace controller, with and without `--use-service-account-credentials`. */
const controllers = ["system:serviceaccount:kube-system:namespace-controller", "system:kube-controller-manager"];

/**
 * Keeps a broken backend from blocking the deletion of every namespace in the cluster. The namespace controller retries a failed
 * list or deletecollection forever, but skips a resource that answers 404. Skipping ours is safe: each object is a view of another
 * object in the same namespace, which the controller deletes and waits for itself.
 */
export function unblockNamespaceDeletion(
  handle: RequestHandler,
  authenticate: Authenticator,
  findNamespace: FindNamespace,
): RequestHandler {
  const isCleanUp = async (request: ApiRequest): Promise<boolean> => {
    const info = requestInfo(request.method, request.url);
    if (!info.isResource || info.namespace === "" || !["list", "deletecollection"].includes(info.verb)) return false;
    if (!controllers.includes((await authenticate(request))?.name ?? "")) return false;
    return (await findNamespace(info.namespace))?.metadata.deletionTimestamp !== undefined;
  };
  return async (request) => {
    const response = await handle(request);
    const hasFailed = response.status >= 500 || response.status === 403;
    if (!hasFailed || !(await isCleanUp(request).catch(() => false))) return response;
    return { status: 404, headers: { "content-type": "application/json" }, body: formatJson(unknownResource().status) };
  };
}
