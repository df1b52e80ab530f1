import {
  type Edge,
  findUses,
  formatObjectKey,
  formatReference,
  type KindWeight,
  type ObjectKey,
  orderByEdges,
  SlipwayError,
  type Stage,
  stages,
} from "@slipway/objects";
import { aggregatedApiVersion } from "../live/definitions.ts";
import { groupBy } from "../model/group-by.ts";
import type { Target } from "../model/target.ts";
import { describeProblem } from "./prepare.ts";
import type { Substitution } from "./substitutions.ts";

const DEPENDS_ON = "config.kubernetes.io/depends-on";

export interface Order {
  readonly stages: readonly Stage<Target>[];
  /** The objects that must exist before this one is applied. */
  readonly uses: (key: ObjectKey) => readonly ObjectKey[];
  /** The objects that must be ready before this one is applied. They are all in earlier stages. */
  readonly awaits: (key: ObjectKey) => readonly ObjectKey[];
}

/**
 * Splits the targets into stages by weight. An object that waits for another one to be ready moves to a later round of
 * stages, together with everything that uses it.
 *
 * @throws {SlipwayError} `INVALID_OBJECT` for a dependency outside the set, `DEPENDENCY_CYCLE` for a cycle.
 */
export function orderTargets(
  targets: readonly Target[],
  substitutions: ReadonlyMap<Target, readonly Substitution[]>,
  weights: readonly KindWeight[] | undefined,
): Order {
  const problems: string[] = [];
  const barriers = [
    ...dependsOnEdges(targets, (problem) => problems.push(problem)),
    ...changeRuleEdges(targets, /^upsert (before|after) upserting (\S+)$/),
    ...apiServiceEdges(targets),
    ...[...substitutions].flatMap(([after, some]) => some.map(({ source }) => ({ before: source, after }))),
  ];
  if (problems.length > 0) throw new SlipwayError(problems.join("\n"), { code: "INVALID_OBJECT" });
  const edges = useEdges(targets);
  const rounds = splitIntoRounds(targets, barriers, edges);
  return {
    stages: rounds.flatMap((round) => stages(round, ({ ref }) => ref, { weights, edges, nameOf })),
    uses: lookUp(edges),
    awaits: lookUp(barriers),
  };
}

/** Splits live objects into rounds of deletion: an object is deleted before those that it depends on. */
export function orderDeletions(targets: readonly Target[]): readonly (readonly Target[])[] {
  const reversed = changeRuleEdges(targets, /^delete (before|after) deleting (\S+)$/).map(({ before, after }) => ({
    before: after,
    after: before,
  }));
  try {
    return splitIntoRounds(targets, [...dependsOnEdges(targets, () => {}), ...reversed], useEdges(targets)).reverse();
  } catch (error) {
    // Annotations that contradict each other must not make a set impossible to delete.
    if (SlipwayError.isSlipwayError(error) && error.code === "DEPENDENCY_CYCLE") return [targets];
    throw error;
  }
}

type Edges = readonly Edge<Target>[];

function nameOf({ ref }: Target): string {
  return formatReference(ref);
}

function lookUp(edges: Edges): (key: ObjectKey) => readonly ObjectKey[] {
  const byDependent = groupBy(edges, ({ after }) => after.key);
  return (key) => byDependent.get(key)?.map(({ before }) => before.key) ?? [];
}

function splitIntoRounds(targets: readonly Target[], barriers: Edges, edges: Edges): (readonly Target[])[] {
  if (barriers.length === 0) return [targets];
  const [awaits, uses] = [lookUp(barriers), lookUp(edges)];
  const rounds = new Map<ObjectKey, number>();
  const roundOf = (key: ObjectKey): number => rounds.get(key) ?? 0;
  for (const { key } of orderByEdges(targets, [...barriers, ...edges], { nameOf })) {
    rounds.set(key, Math.max(0, ...uses(key).map(roundOf), ...awaits(key).map((other) => roundOf(other) + 1)));
  }
  return [...groupBy(targets, ({ key }) => roundOf(key))].sort(([a], [b]) => a - b).map(([, round]) => round);
}

function useEdges(targets: readonly Target[]): Edges {
  const byBody = new Map(targets.map((target) => [target.body, target]));
  return findUses([...byBody.keys()]).flatMap((edge) => {
    const [before, after] = [byBody.get(edge.before), byBody.get(edge.after)];
    return before === undefined || after === undefined ? [] : [{ before, after }];
  });
}

function apiServiceEdges(targets: readonly Target[]): Edges {
  const services = new Map(targets.map((target) => [aggregatedApiVersion(target.body), target]));
  return targets.flatMap((after) => {
    const before = services.get(after.body.apiVersion);
    return before === undefined || before === after ? [] : [{ before, after }];
  });
}

/** @see sigs.k8s.io/cli-utils, "Explicit Dependency Ordering" */
function dependsOnEdges(targets: readonly Target[], onProblem: (problem: string) => void): Edges {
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
function changeRuleEdges(targets: readonly Target[], rule: RegExp): Edges {
  const annotated = (name: string): { readonly target: Target; readonly value: string }[] =>
    targets.flatMap((target) =>
      Object.entries(target.body.metadata.annotations ?? {})
        .filter(([key]) => key === name || key.startsWith(`${name}.`))
        .map(([, value]) => ({ target, value: String(value) })),
    );
  const groups = groupBy(annotated("kapp.k14s.io/change-group"), ({ value }) => value);
  return annotated("kapp.k14s.io/change-rule").flatMap(({ target, value }) => {
    const [, when, group = ""] = rule.exec(value) ?? [];
    const others = (groups.get(group) ?? []).map((member) => member.target).filter((other) => other !== target);
    return others.map((other) =>
      when === "after" ? { before: other, after: target } : { before: target, after: other },
    );
  });
}
