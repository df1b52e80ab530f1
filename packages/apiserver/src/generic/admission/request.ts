import type { JsonObject, UserInfo } from "@slipway/objects";
import type { Review } from "./chain.ts";
import { formOf, nameOf, namespaceOf } from "./matching.ts";

const optionsKinds: Readonly<Record<Review["operation"], string | undefined>> = {
  CREATE: "CreateOptions",
  UPDATE: "UpdateOptions",
  DELETE: "DeleteOptions",
  CONNECT: undefined,
};

/**
 * Builds the request that webhooks and expressions see, without its objects.
 *
 * @see Kubernetes, AdmissionRequest in admission.k8s.io/v1
 */
export function describeRequest(user: UserInfo, review: Review): JsonObject {
  const { kind, requestKind = kind, subresource, operation, how } = review;
  const typeOf = (asked: typeof kind): JsonObject => {
    const { group, version, names } = formOf(asked, subresource);
    return { group, version, kind: names.kind };
  };
  const resourceOf = ({ group, version, names }: typeof kind): JsonObject => ({
    group,
    version,
    resource: names.plural,
  });
  const [name, namespace] = [nameOf(review), namespaceOf(review)];
  const optionsKind = optionsKinds[operation];
  return {
    kind: typeOf(kind),
    resource: resourceOf(kind),
    ...(subresource === "" ? {} : { subResource: subresource }),
    requestKind: typeOf(requestKind),
    requestResource: resourceOf(requestKind),
    ...(subresource === "" ? {} : { requestSubResource: subresource }),
    ...(name === "" ? {} : { name }),
    ...(namespace === "" ? {} : { namespace }),
    operation,
    userInfo: describeUser(user),
    dryRun: how.dryRun,
    options:
      optionsKind === undefined ? null : { kind: optionsKind, apiVersion: "meta.k8s.io/v1", ...(how.options ?? {}) },
  };
}

function describeUser({ name, uid = "", groups, extra = {} }: UserInfo): JsonObject {
  return {
    username: name,
    ...(uid === "" ? {} : { uid }),
    ...(groups.length === 0 ? {} : { groups }),
    ...(Object.keys(extra).length === 0 ? {} : { extra }),
  };
}
