import type { Reader } from "@slipway/deploy/engine";
import { byCodeUnit, type KubernetesObject } from "@slipway/objects";
import { keyOf } from "@slipway/objects/facts";
import type { Revision } from "../../definition/revision.ts";
import type { RunningKind } from "../../instances/cache/running-kind.ts";
import type { InstanceController } from "../../instances/instance-controller.ts";
import { preparePassIfValid } from "../../instances/targets.ts";
import { judgeUniqueValueWish, takeUniqueValue, wasChildApplied } from "../../instances/unique/request-values.ts";
import {
  childrenWithUniqueValues,
  findUnmarkedValues,
  renderWithRevision,
} from "../../instances/unique/upcoming-values.ts";
import { instanceLabelOf, instanceNameOf } from "../../record/grant.ts";
import { showsUniqueValue, uniqueValuesOf } from "../../record/unique-values.ts";
import type { KindRevisions } from "../../release/stored/revisions.ts";

/** Gives all instances, also paused and held ones, the values that the latest revision is the first to mark. The oldest goes first. */
export async function reserveUniqueValues(
  { latest, revisions }: KindRevisions,
  controller: InstanceController,
  isObsolete: () => boolean,
): Promise<void> {
  const [{ kind }, next] = [controller, revisions.get(latest)];
  if (next === undefined || !kind.state.definition.spec.hasUniqueValues) return;
  const behind = kind.instances
    .summaries()
    .filter(({ revision, reason }) => revision !== latest && reason !== "RenderFailed")
    .map(({ key, revision }) => ({
      key,
      revision,
      rank: `${kind.instances.get(key)?.metadata.creationTimestamp} ${key}`,
    }))
    .sort((a, b) => byCodeUnit(a.rank, b.rank));
  for (const { key, revision } of behind) {
    if (isObsolete()) return;
    const [instance, running] = [kind.instances.get(key), revisions.get(revision)];
    if (instance && running) await reserveValues(instance, { running, next }, kind, controller.reader);
  }
}

/** Gives an instance the values that its children have live, and that only the next revision marks. */
async function reserveValues(
  instance: KubernetesObject,
  { running, next }: Readonly<Record<"running" | "next", Revision>>,
  kind: RunningKind,
  reader: Reader,
): Promise<void> {
  const marked = childrenWithUniqueValues(await renderWithRevision(next, instance, kind, reader));
  const granted = kind.options.grants?.valuesOf(instanceLabelOf(instanceNameOf(instance, kind.name))) ?? [];
  const hasAll = marked.flatMap(({ body }) => uniqueValuesOf(body)).every((value) => granted.includes(value));
  const present = hasAll ? undefined : await renderWithRevision(running, instance, kind, reader);
  if (present === undefined) return;
  const { targets } = preparePassIfValid(present);
  const upcoming = findUnmarkedValues(targets, marked);
  for (const { key, ref: child, body } of targets) {
    const live = present.cached.find((each) => keyOf(each) === key);
    if (live === undefined || !wasChildApplied(live, instance)) continue;
    for (const value of upcoming.get(key) ?? []) {
      if (showsUniqueValue(body, value) && !showsUniqueValue(live, value)) continue; // an edit that is not applied
      const wish = { instance: instanceNameOf(instance, kind.name), value, child, live, predatesMark: true };
      await takeUniqueValue(await judgeUniqueValueWish({ ...wish, isReserved: true }, instance, kind), kind);
    }
  }
}
