import { getMember, isJsonArray, isJsonObject, type JsonValue, type KubeClient, type UserInfo } from "@slipway/objects";
import { type Authenticator, bearerToken, unauthorized, withAuthenticated } from "./authentication.ts";
import { type AskingOptions, RecentAnswers } from "./review-cache.ts";

const timeoutMs = 10_000;

/**
 * Delegates bearer token authentication to another cluster through TokenReviews. A revoked token may keep working until
 * its cached result expires.
 *
 * @param client needs permission to create TokenReviews (ClusterRole `system:auth-delegator`)
 */
export function askingAuthenticator(client: Pick<KubeClient, "create">, options: AskingOptions = {}): Authenticator {
  const answers = new RecentAnswers<UserInfo | undefined>(options, (user) => user === undefined);
  return async (request) => {
    const token = bearerToken(request);
    if (token === undefined) return undefined;
    const user = await answers
      .get(token, () => review(client, token))
      .catch((error: unknown) => {
        throw new Error("the cluster that knows its tokens gives no answer", { cause: error });
      });
    if (user === undefined) throw unauthorized();
    return user;
  };
}

async function review(client: Pick<KubeClient, "create">, token: string): Promise<UserInfo | undefined> {
  const question = { apiVersion: "authentication.k8s.io/v1", kind: "TokenReview", metadata: {}, spec: { token } };
  const { status } = await client.create(question, { signal: AbortSignal.timeout(timeoutMs) });
  if (!isJsonObject(status) || getMember(status, "authenticated") !== true) return undefined;
  const { user } = status;
  if (!isJsonObject(user)) return undefined;
  const { username, uid, groups, extra } = user;
  if (typeof username !== "string" || username === "") return undefined;
  return {
    name: username,
    ...(typeof uid === "string" && uid !== "" ? { uid } : {}),
    groups: withAuthenticated(textsIn(groups)),
    ...(isJsonObject(extra)
      ? { extra: Object.fromEntries(Object.entries(extra).map(([key, values]) => [key, textsIn(values)])) }
      : {}),
  };
}

function textsIn(value: JsonValue | undefined): readonly string[] {
  return isJsonArray(value) ? value.filter((item) => typeof item === "string") : [];
}
