/** Finds the Namespaces with claims that a render drops. Such a Namespace stays, but loses the children that gave access to its data. */
import type { Comparison } from "@slipway/deploy/engine";
import type { KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isNamespace, keyOf } from "@slipway/objects/facts";
import { claimKind } from "../cache/resources.ts";
import type { ChangeAsker } from "../cause/pass-cause.ts";
import { ifForbidden } from "../cluster/faults.ts";
import type { PassContext } from "../context.ts";
import { allowsUnmounting, podAndClaimListerOf } from "./claims.ts";
import { consequenceVerdictOf, type JudgedConsequence } from "./verdicts.ts";

type Children = Pick<Comparison, "before" | "after">;

export async function findAbandonedNamespaces(
  children: Children,
  asker: ChangeAsker,
  context: PassContext,
): Promise<readonly JudgedConsequence[]> {
  const reason = "NamespaceAbandoned";
  const found: JudgedConsequence[] = [];
  for (const namespace of children.before.filter((each) => isNamespace(refOf(each)) && isAbandoned(each, children))) {
    const ref = refOf(namespace);
    const listed = await podAndClaimListerOf(context)(claimKind, ref.name).catch(ifForbidden(() => undefined));
    const claims = listed?.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
    if (claims?.length === 0) continue;
    const mayLeave = (each: KubernetesObject): boolean =>
      allowsUnmounting(refOf(each), [...children.after, each], context);
    const verdict = mayLeave(namespace) || claims?.every(mayLeave) ? "said" : consequenceVerdictOf(reason, asker);
    found.push({ reason, ref, claims: claims?.map(refOf) ?? [], verdict });
  }
  return found;
}

/** A Namespace that keeps all its children is only handed to somebody else. */
function isAbandoned(namespace: KubernetesObject, { before, after }: Children): boolean {
  const wanted = new Set(after.map(keyOf));
  if (wanted.has(keyOf(namespace)) || namespace.metadata.deletionTimestamp !== undefined) return false;
  const inside = before.filter(({ metadata }) => metadata.namespace === namespace.metadata.name);
  return inside.length === 0 || inside.some((each) => !wanted.has(keyOf(each)));
}
