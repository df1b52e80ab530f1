import { byCodeUnit } from "@slipway/objects";
import type { KindRevisions } from "../../rollout-model/assignment.ts";
import type { InstanceController } from "../instances/instance-controller.ts";
import { reserveValues } from "../instances/unique/upcoming-values.ts";

/** Gives all instances, also paused and held ones, the values that the latest revision is the first to mark. The oldest goes first. */
export async function reserveForAll(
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
