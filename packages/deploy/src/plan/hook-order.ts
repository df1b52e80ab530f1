import { byCodeUnit, type ObjectKey, weightOf } from "@slipway/objects";
import { eventsOf, type HookEvent, isBefore, isDefinition, isNamespace } from "@slipway/objects/facts";
import type { Change } from "../model/change.ts";
import { createStep, type HookStep } from "../model/hook.ts";
import type { Target } from "../model/target.ts";
import { useEdges } from "./edges.ts";
import type { Keys } from "./graph.ts";
import type { ApplyOrder } from "./order.ts";

type Graph = Pick<ApplyOrder, "uses" | "awaits">;

/**
 * Returns the hooks of an event in the order of Helm: by weight, name and kind. With `graph`, the hooks of a chart come
 * after those of the charts that it depends on.
 */
export function stepsOf(event: HookEvent, hooks: readonly Target[], graph?: Graph): readonly HookStep[] {
  return hooks
    .filter(({ body }) => eventsOf(body).includes(event))
    .map((target) => ({
      step: createStep(event, target),
      ref: target.ref,
      depth: graph === undefined ? 0 : withNeeds(target.dependsOn ?? [], graph).size,
    }))
    .sort(
      (a, b) =>
        a.depth - b.depth ||
        a.step.weight - b.step.weight ||
        byCodeUnit(a.ref.name, b.ref.name) ||
        weightOf(a.ref) - weightOf(b.ref),
    )
    .map(({ step }) => step);
}

/** Returns the hooks of several events. A hook for two of them runs once after the members, and never overwrites one there. */
export function stepsOfRun(
  events: readonly HookEvent[],
  hooks: readonly Target[],
  members: ReadonlySet<ObjectKey>,
  graph: Graph,
): readonly HookStep[] {
  return events
    .flatMap((event) => stepsOf(event, hooks, graph))
    .filter(
      ({ event, target }, index, all) =>
        isBefore(event) ||
        (!members.has(target.key) &&
          !all.slice(0, index).some((each) => each.target === target && !isBefore(each.event))),
    );
}

/**
 * Returns the members that are applied before a hook, although the others wait for it: its declared dependencies, new
 * namespaces and definitions, new objects that it names, and whatever those need in turn.
 */
export function membersBefore(hook: Target, changes: readonly Change[], graph: Graph): ReadonlySet<ObjectKey> {
  const created = changes.filter(({ action }) => action === "create").map(({ target }) => target);
  const named = useEdges([...created, hook]).filter(({ after }) => after === hook);
  const foundations = created.filter(
    ({ ref, key }) => (isNamespace(ref) || isDefinition(ref)) && graph.awaits(key).length === 0,
  );
  const keys = [...foundations, ...named.map(({ before }) => before)].map(({ key }) => key);
  return withNeeds([...keys, ...(hook.dependsOn ?? [])], graph);
}

export function withNeeds(keys: Keys, { uses, awaits }: Graph): ReadonlySet<ObjectKey> {
  const found = new Set<ObjectKey>();
  const lists = new Set([keys]); // it grows while it is read, and a shared array is visited once
  for (const list of lists) {
    for (const key of list) {
      found.add(key);
      lists.add(uses(key)).add(awaits(key));
    }
  }
  return found;
}
