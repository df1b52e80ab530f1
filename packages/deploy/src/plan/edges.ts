import { type Edge, findUses, formatObjectKey, type KubernetesObject, memberAt } from "@slipway/objects";
import { groupBy, isService, isWorkload } from "@slipway/objects/facts";
import { aggregatedApiVersion } from "../live/definitions.ts";
import { describeProblem, type Target } from "../model/target.ts";
import { backendsOf } from "../model/workloads.ts";

export type Edges = readonly Edge<Target>[];

const DEPENDS_ON = "config.kubernetes.io/depends-on";
const CHANGE_RULE = "kapp.k14s.io/change-rule";

/** Whether an annotation orders the object after others. */
export function declaresOrder({ metadata }: KubernetesObject): boolean {
  return Object.keys(metadata.annotations ?? {}).some((key) => key === DEPENDS_ON || key.startsWith(CHANGE_RULE));
}

/** From each webhook configuration and APIService to the workloads that answer its requests. */
export function backendEdges(targets: readonly Target[], uses: Edges): Edges {
  const callers = ["admissionregistration.k8s.io", "apiregistration.k8s.io"];
  return uses
    .filter(({ before, after }) => isService(before.ref) && callers.includes(after.ref.group))
    .flatMap(({ before: service, after }) => backendsOf(service, targets).map((before) => ({ before, after })));
}

/** From claims and load balancers to the workloads without which they may never become ready. */
export function consumerEdges(targets: readonly Target[], uses: Edges): Edges {
  const claims = uses.filter(
    ({ before, after }) => before.ref.kind === "PersistentVolumeClaim" && isWorkload(after.ref),
  );
  const balancers = targets.filter(
    ({ ref, body }) => isService(ref) && memberAt(body, "spec", "type") === "LoadBalancer",
  );
  return [
    ...claims.map(({ before, after }) => ({ before: after, after: before })),
    ...balancers.flatMap((after) => backendsOf(after, targets).map((before) => ({ before, after }))),
  ];
}

/** From each object to those that its fields name. */
export function useEdges(targets: readonly Target[]): Edges {
  const byBody = new Map(targets.map((target) => [target.body, target]));
  return findUses([...byBody.keys()]).flatMap((edge) => {
    const [before, after] = [byBody.get(edge.before), byBody.get(edge.after)];
    return before === undefined || after === undefined ? [] : [{ before, after, reason: edge.reason }];
  });
}

export function apiServiceEdges(targets: readonly Target[]): Edges {
  const services = new Map(targets.map((target) => [aggregatedApiVersion(target.body), target]));
  return targets.flatMap((after) => {
    const before = services.get(after.body.apiVersion);
    return before === undefined || before === after ? [] : [{ before, after }];
  });
}

/** @see sigs.k8s.io/cli-utils, "Explicit Dependency Ordering" */
export function dependsOnEdges(targets: readonly Target[], onProblem: (problem: string) => void): Edges {
  const byKey = new Map(targets.map((target) => [target.key, target]));
  return targets.flatMap((after) =>
    (after.body.metadata.annotations?.[DEPENDS_ON]?.split(",") ?? []).flatMap((text) => {
      const [match, group = "", namespace = "", kind = "", name = ""] =
        /^([^/]*)\/(?:namespaces\/([^/]+)\/)?([^/]+)\/([^/]+)$/.exec(text.trim()) ?? [];
      const before = byKey.get(formatObjectKey({ group, kind, namespace, name }));
      if (before !== undefined) return [{ before, after }];
      const fact = match === undefined ? "is malformed" : "is not in the input";
      const form =
        "Write <group>/namespaces/<namespace>/<kind>/<name>, or <group>/<kind>/<name> if it is cluster-scoped.";
      onProblem(describeProblem(after, after.ref, `${DEPENDS_ON}: "${text.trim()}" ${fact}. ${form}`));
      return [];
    }),
  );
}

/** @see carvel.dev/kapp, "Apply Ordering" */
export function changeRuleEdges(targets: readonly Target[], rule: RegExp): Edges {
  const annotated = (name: string): { readonly target: Target; readonly value: string }[] =>
    targets.flatMap((target) =>
      Object.entries(target.body.metadata.annotations ?? {})
        .filter(([key]) => key === name || key.startsWith(`${name}.`))
        .map(([, value]) => ({ target, value: String(value) })),
    );
  const groups = groupBy(annotated("kapp.k14s.io/change-group"), ({ value }) => value);
  return annotated(CHANGE_RULE).flatMap(({ target, value }) => {
    const [, when, group = ""] = rule.exec(value) ?? [];
    const others = (groups.get(group) ?? []).map((member) => member.target).filter((other) => other !== target);
    return others.map((other) =>
      when === "after" ? { before: other, after: target } : { before: target, after: other },
    );
  });
}
