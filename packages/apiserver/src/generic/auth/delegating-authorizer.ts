import { getMember, isJsonObject, type JsonObject, type KubeClient, type UserInfo } from "@slipway/objects";
import { type Access, type Authorizer, type Decision, mastersGroup } from "./authorization.ts";
import { type AskingOptions, RecentAnswers } from "./review-cache.ts";

const timeoutMs = 10_000;

/**
 * Delegates authorization to another cluster through SubjectAccessReviews. A revoked permission may keep working until
 * its cached result expires.
 *
 * @param client needs permission to create SubjectAccessReviews (ClusterRole `system:auth-delegator`)
 */
export function askingAuthorizer(client: Pick<KubeClient, "create">, options: AskingOptions = {}): Authorizer {
  const answers = new RecentAnswers<Decision>(options, ({ allowed }) => !allowed);
  return (user, access) => {
    if (user.groups.includes(mastersGroup)) return true;
    const spec = questionOf(user, access);
    return answers
      .get(JSON.stringify(spec), () => ask(client, spec))
      .catch((error: unknown) => {
        // Wrap the error: a denial from that cluster concerns this server's permissions, not the user's.
        throw new Error("the cluster that decides what users may do gives no answer", { cause: error });
      });
  };
}

async function ask(client: Pick<KubeClient, "create">, spec: JsonObject): Promise<Decision> {
  const review = { apiVersion: "authorization.k8s.io/v1", kind: "SubjectAccessReview", metadata: {}, spec };
  const { status } = await client.create(review, { signal: AbortSignal.timeout(timeoutMs) });
  if (!isJsonObject(status)) return { allowed: false };
  const reason = getMember(status, "reason");
  return { allowed: getMember(status, "allowed") === true, reason: typeof reason === "string" ? reason : undefined };
}

function questionOf({ name, uid, groups, extra }: UserInfo, access: Access): JsonObject {
  return {
    user: name,
    ...(uid === undefined ? {} : { uid }),
    groups,
    ...(extra === undefined ? {} : { extra }),
    ...(access.isResource
      ? { resourceAttributes: attributesOf(access) }
      : { nonResourceAttributes: { path: access.path, verb: access.verb } }),
  };
}

function attributesOf(access: Extract<Access, { isResource: true }>): JsonObject {
  const { namespace, verb, apiGroup: group, apiVersion: version, resource, subresource, name } = access;
  return { namespace, verb, group, version, resource, subresource, name };
}
