import {
  ApiStatusError,
  type GroupVersionKind,
  type KubeClient,
  type KubernetesObject,
  parseApiVersion,
  selectorMatches,
} from "@slipway/objects";
import { isNamespaceKind } from "../../kinds/kind.ts";
import type { Review } from "../chain.ts";
import { isExempt, type MatchSurroundings, matchReview, namespaceOf } from "../matching.ts";
import { type Binding, formatKind, type ParamKind, type ParamRef, type Policy } from "./policy.ts";
import type { BoundPolicy } from "./stored-policies.ts";

/** One evaluation of a policy, for one binding and one parameter object. */
export interface Invocation<P extends Policy> {
  readonly policy: P;
  readonly binding: Binding;
  /** The request, converted to the version that the policy matched. */
  readonly review: Review;
  /** `null` if the binding has no parameters. */
  readonly params: KubernetesObject | null;
  /** The object's namespace; `null` for cluster-scoped objects, including Namespaces. */
  readonly namespace: KubernetesObject | null;
}

/** A policy that cannot be evaluated. Its `failurePolicy` decides whether the request is rejected. */
export interface Misfit<P extends Policy> {
  readonly policy: P;
  /** Absent if the problem affects all bindings. */
  readonly binding?: Binding | undefined;
  /** The error message, as in Kubernetes. */
  readonly problem: string;
}

export interface PolicySurroundings extends MatchSurroundings {
  readonly client: Pick<KubeClient, "get" | "list" | "kinds">;
}

/** Groups of review kinds, which are never stored. Webhooks apply to them, but policies do not. */
const reviewGroups: ReadonlySet<string> = new Set(["authentication.k8s.io", "authorization.k8s.io"]);

/** Returns the policy evaluations that a request needs, in order. */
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

/** A policy or binding is misconfigured. Messages match Kubernetes. */
class ConfigurationError extends Error {}

function problemOf(error: unknown): string {
  if (error instanceof ConfigurationError || ApiStatusError.isApiStatusError(error)) return error.message;
  throw error;
}

interface ServedParams extends GroupVersionKind {
  readonly namespaced: boolean;
}

/** Uses discovery, because an aggregated server usually does not serve the parameter kind itself. */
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
