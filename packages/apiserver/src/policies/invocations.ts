import {
  ApiStatusError,
  type GroupVersionKind,
  type KubeClient,
  type KubernetesObject,
  parseApiVersion,
} from "@slipway/objects";
import type { Review } from "../admission/chain.ts";
import { isExempt, type MatchSurroundings, matchReview, namespaceOf } from "../admission/matching.ts";
import { isNamespaceKind } from "../kinds/kind.ts";
import { selectorMatches } from "../kinds/label-selector.ts";
import { type Binding, formatKind, type ParamKind, type ParamRef, type Policy } from "./policy.ts";
import type { BoundPolicy } from "./stored-policies.ts";

/** One evaluation of a policy: by one binding, with one parameter. */
export interface Invocation<P extends Policy> {
  readonly policy: P;
  readonly binding: Binding;
  /** In the version that the policy's rule names. */
  readonly review: Review;
  /** `null` where the binding names none. */
  readonly params: KubernetesObject | null;
  /** That of the object; `null` for what is in none, and for namespaces. */
  readonly namespace: KubernetesObject | null;
}

/** A policy that cannot be asked. Its failure policy says what becomes of the request. */
export interface Misfit<P extends Policy> {
  readonly policy: P;
  /** Absent when no binding can be asked. */
  readonly binding?: Binding | undefined;
  /** In Kubernetes' words. */
  readonly problem: string;
}

export interface PolicySurroundings extends MatchSurroundings {
  readonly client: Pick<KubeClient, "get" | "list" | "kinds">;
}

/** Questions to the server, of which nothing is stored. Webhooks hear of them, policies do not. */
const reviewGroups: ReadonlySet<string> = new Set(["authentication.k8s.io", "authorization.k8s.io"]);

/** Who is to be asked about a request, in order. */
export async function invocationsFor<P extends Policy>(
  policies: readonly BoundPolicy<P>[],
  review: Review,
  surroundings: PolicySurroundings,
): Promise<readonly (Invocation<P> | Misfit<P>)[]> {
  if (policies.length === 0 || isExempt(review) || reviewGroups.has(review.kind.group)) return [];
  const found: (Invocation<P> | Misfit<P>)[] = [];
  for (const { policy, bindings } of policies) {
    try {
      const matched = await matchReview(review, policy.constraints, surroundings);
      if (matched === undefined) continue;
      const paramKind =
        policy.paramKind === undefined ? undefined : await findParamKind(policy.paramKind, surroundings);
      for (const binding of bindings) {
        try {
          if ((await matchReview(review, binding.constraints, surroundings)) === undefined) continue;
          const params = await paramsOf(paramKind, binding.paramRef, review, surroundings);
          const namespace = await namespaceFor(review, surroundings);
          for (const each of params) found.push({ policy, binding, review: matched, params: each, namespace });
        } catch (error) {
          found.push({ policy, binding, problem: `failed to configure binding: ${problemOf(error)}` });
        }
      }
    } catch (error) {
      found.push({ policy, problem: `failed to configure policy: ${problemOf(error)}` });
    }
  }
  return found;
}

/** Why a policy or a binding cannot be used, in Kubernetes' words. */
class ConfigurationError extends Error {}

function problemOf(error: unknown): string {
  if (error instanceof ConfigurationError || ApiStatusError.isApiStatusError(error)) return error.message;
  throw error;
}

interface ServedParams extends GroupVersionKind {
  readonly namespaced: boolean;
}

/** In an aggregated server, parameters are usually of a kind that only its cluster serves. */
async function findParamKind({ apiVersion, kind }: ParamKind, { client }: PolicySurroundings): Promise<ServedParams> {
  const { group, version } = parseApiVersion(apiVersion);
  for (const refresh of [false, true]) {
    const kinds = await client.kinds({ refresh });
    const served = kinds.find((each) => each.group === group && each.version === version && each.kind === kind);
    if (served !== undefined) return { group, version, kind, namespaced: served.namespaced };
  }
  const name = formatKind({ group, version, kind });
  throw new ConfigurationError(`failed to find resource referenced by paramKind: '${name}'`);
}

async function paramsOf(
  kind: ServedParams | undefined,
  reference: ParamRef | undefined,
  review: Review,
  { client }: PolicySurroundings,
): Promise<readonly (KubernetesObject | null)[]> {
  if (kind === undefined || reference === undefined) return [null];
  const { name = "", namespace: given = "", selector = {}, parameterNotFoundAction } = reference;
  if (given !== "" && !kind.namespaced) {
    throw new ConfigurationError("paramRef.namespace must not be provided for a cluster-scoped `paramKind`");
  }
  const namespace = kind.namespaced ? given || namespaceOf(review) : "";
  if (kind.namespaced && namespace === "") {
    throw new ConfigurationError(
      "cannot use namespaced paramRef in policy binding that matches cluster-scoped resources",
    );
  }
  const found =
    name === ""
      ? (await client.list(kind, { namespace })).items.filter(({ metadata }) =>
          selectorMatches(selector, metadata.labels ?? {}),
        )
      : [await client.get({ ...kind, namespace, name })].filter((object) => object !== undefined);
  if (found.length === 0 && parameterNotFoundAction === "Deny") {
    throw new ConfigurationError("no params found for policy binding with `Deny` parameterNotFoundAction");
  }
  return found;
}

async function namespaceFor(review: Review, { findNamespace }: PolicySurroundings): Promise<KubernetesObject | null> {
  if (review.namespace === "" || isNamespaceKind(review.kind)) return null;
  return (await findNamespace(review.namespace)) ?? null;
}
