import type { KubernetesObject } from "@slipway/objects";
import { instancesServedBy } from "../definition/instance-crd.ts";
import { countInstances, formatKey, listSome } from "../definition/names.ts";
import { type WaitOptions, whileControllerRuns } from "../operations/await-controller.ts";
import { watchUntil } from "../operations/watch-until.ts";
import { stateOf } from "../release/stored/report.ts";
import { wasUnready } from "./judge-instance.ts";
import type { TakeOver } from "./plan-take-over.ts";

/**
 * Waits until the instances that worked before a take-over are ready, which no wave does for a first revision. Returns why they
 * are not, if they are not.
 */
export async function awaitTakenInstances(
  { crd, definition, instances }: TakeOver,
  options: WaitOptions,
): Promise<string | undefined> {
  const { client, onProgress } = options;
  const working = instances.filter(({ state, instance }) => state === "unchanged" && !wasUnready(instance));
  const uids = new Set(working.map(({ instance }) => instance.metadata.uid));
  let unready: readonly KubernetesObject[] = [];
  const hasEnded = await whileControllerRuns(options, (signal) =>
    watchUntil(client, instancesServedBy(crd).kind, { signal }, (all) => {
      unready = [...all.values()]
        .filter(({ metadata }) => uids.has(metadata.uid) && metadata.deletionTimestamp === undefined)
        .filter((each) => !["ready", "paused"].includes(stateOf(each).state));
      return unready.every((each) => stateOf(each).state === "stalled") || undefined;
    }),
  );
  if (hasEnded && unready.length === 0)
    return void onProgress(`${definition.spec.kind}: the unchanged instances that were ready are ready again`);
  const causes = unready.map((each) => `${formatKey(each.metadata)}: ${stateOf(each).message}`);
  const fact = hasEnded ? `${countInstances(unready.length)} stalled` : "the wait for its instances has timed out";
  return `the kind is taken over, but ${fact}: ${listSome(causes, "; ", 3)}`;
}
