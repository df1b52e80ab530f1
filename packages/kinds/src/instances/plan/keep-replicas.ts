/** A StatefulSet keeps its live replicas where fewer would delete claims that nobody has given up. */
import type { Target } from "@slipway/deploy";
import { listClaims } from "@slipway/deploy/engine";
import { type KubernetesObject, memberAt, objectAt } from "@slipway/objects";
import type { Findings } from "../../record/findings.ts";
import type { JudgedConsequence } from "../consequences/verdicts.ts";

/** On a StatefulSet that keeps its replicas: the replicas that its render asks for. */
const renderedAnnotation = "slipway/rendered-replicas";

type Scaling = Extract<JudgedConsequence, { readonly reason: "ClaimsScaledAway" }>;

export function keptScalings(costs: readonly JudgedConsequence[]): readonly Scaling[] {
  return costs.filter((each): each is Scaling => each.reason === "ClaimsScaledAway" && each.verdict !== "said");
}

/** Whether an earlier change has asked for as few replicas. A later edit or revision then has not asked for that loss. */
export function areReplicasAlreadyKept(live: KubernetesObject, wanted: number): boolean {
  return wanted >= Number(live.metadata.annotations?.[renderedAnnotation]);
}

export function withLiveReplicas(target: Target, live: KubernetesObject, { from, to }: Scaling): Target {
  const { metadata } = target.body;
  const { ordinals: _, ...wanted } = objectAt(target.body, "spec");
  const ordinals = memberAt(live, "spec", "ordinals");
  const annotations = { ...metadata.annotations, [renderedAnnotation]: String(to) };
  const spec = { ...wanted, replicas: from, ...(ordinals !== undefined && { ordinals }) };
  return { ...target, body: { ...target.body, metadata: { ...metadata, annotations }, spec } };
}

export function findKeptReplicas(costs: readonly JudgedConsequence[]): Findings {
  return keptScalings(costs).map(({ ref: child, claims, from, to }) => ({
    reason: "ReplicasKept",
    child,
    claims: listClaims(claims),
    replicas: String(from),
    rendered: String(to),
  }));
}
