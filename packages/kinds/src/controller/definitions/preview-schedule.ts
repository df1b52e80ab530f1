/** Who would get a revision when, read with a user's rights. */
import { hasReason } from "@slipway/controller";
import { namespaces } from "@slipway/controller/kinds";
import { type KubeClient, type KubernetesObject, objectAt } from "@slipway/objects";
import { isKindAbsent } from "@slipway/objects/cluster";
import { type KindDefinition, kindDefinitionKind } from "../../definition/kind-definition.ts";
import { calendarOf } from "../../rollout-model/calendar.ts";
import { type PlannedStage, planStages } from "../../rollout-model/forecast.ts";
import { type RolloutInstance, rolloutInstanceOf } from "../../rollout-model/instance.ts";
import { kindsBefore, nestsSeveral, orderKinds, relatedKinds } from "../../rollout-model/kind-order.ts";
import { rolloutOf } from "../../rollout-model/phase.ts";
import type { RunningKind } from "../instances/cache/running-kind.ts";
import type { InstancePreview } from "../rollouts/preview-instance.ts";

export interface Schedule {
  readonly stages: readonly PlannedStage[];
  readonly notes: readonly string[];
}

/** Returns `undefined` if the instances simply move in waves. */
export async function previewSchedule(
  present: KubernetesObject | undefined,
  revision: string,
  moving: readonly InstancePreview[],
  { state: { definition }, instances, options: { client, signal, host } }: RunningKind,
): Promise<Schedule | undefined> {
  const status = { ...objectAt(present, "status"), revision };
  const rollout = rolloutOf(
    { ...definition, metadata: (present ?? definition).metadata, status },
    instances.summaries(),
  );
  const notes =
    rollout.status.paused === undefined
      ? []
      : [`The rollout is paused. To go on: slipway kinds resume ${rollout.kind}`];
  const listed = await client.list(namespaces, { signal }).catch(unlessUnreadable);
  if (listed === undefined)
    return {
      stages: [],
      notes: [...notes, "Stages and maintenance windows are not shown, because you may not list Namespaces."],
    };
  const byName = new Map(listed.items.map(({ metadata }) => [metadata.name, metadata]));
  const calendar = calendarOf(rollout.settings, (name) => byName.get(name), host.now().getTime());
  const affected = new Set(
    moving.flatMap(({ instance, changes, hooks, waits }) => (changes.length > 0 || hooks || waits ? instance : [])),
  );
  const stages = planStages({ ...rollout, calendar }, affected);
  return stages.length + notes.length === 0 ? undefined : { stages, notes };
}

export interface OrderPreview {
  /** The released definitions, each after those that it nests or depends on. */
  readonly ordered: readonly KindDefinition[];
  readonly notes: readonly string[];
}

/** @param moving those of the released definitions that have instances to move */
export async function previewOrder(
  released: readonly KindDefinition[],
  moving: readonly KindDefinition[],
  client: KubeClient,
  signal: AbortSignal,
): Promise<OrderPreview> {
  if (moving.length < 2) return { ordered: released, notes: [] };
  const live = (await client.list(kindDefinitionKind, { signal })).items as readonly KindDefinition[]; // by their CRD
  const all = [...new Map([...live, ...released].map((each) => [each.metadata.name, each])).values()];
  const related = new Set(moving.flatMap((each) => relatedKinds(each, all)).map(({ metadata }) => metadata.name));
  const outer: RolloutInstance[] = [];
  for (const { spec } of live.filter((each) => related.has(each.metadata.name) && nestsSeveral(each, all))) {
    const listed = await client
      .list({ group: spec.group, version: spec.version, kind: spec.kind }, { signal })
      .catch(unlessUnreadable);
    for (const instance of listed?.items ?? []) outer.push(rolloutInstanceOf(instance));
  }
  const { pairs, ignored } = orderKinds(all, outer);
  const namesIn = (some: typeof pairs): readonly (readonly string[])[] =>
    some.filter((pair) => pair.every((each) => moving.includes(each))).map((pair) => pair.map(({ spec }) => spec.kind));
  const notes = [
    ...namesIn(pairs).map(([later, earlier]) => `${later} rolls out after ${earlier}, on which it depends.`),
    ...namesIn(ignored).map(
      ([later, earlier]) =>
        `Warning: the dependency of ${later} on ${earlier} is ignored in this release, because the orders form a cycle.`,
    ),
  ];
  const depthOf = (kind: KindDefinition): number => kindsBefore(kind, all, pairs).length;
  return {
    ordered: pairs.length === 0 ? released : released.toSorted((a, b) => depthOf(a) - depthOf(b)),
    notes: [...new Set(notes)],
  };
}

function unlessUnreadable(error: unknown): undefined {
  if (hasReason(error, "Forbidden") || isKindAbsent(error)) return undefined;
  throw error;
}
