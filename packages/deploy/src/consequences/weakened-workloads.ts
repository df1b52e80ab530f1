/** Finds the workloads behind a Service that lose their readiness probe or their replicas. They stay ready, so no wave could notice. */

import {
  formatObjectKey,
  type JsonObject,
  type KubernetesObject,
  memberAt,
  numberAt,
  objectsAt,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isService, keyOf, podTemplatePath } from "@slipway/objects/facts";
import type { Change } from "../model/change.ts";
import { keepsRunning, selectsPods, workloadsByNamespace } from "./backends.ts";
import type { Comparison, Consequence } from "./consequence.ts";
import { podSpecOf } from "./mounts.ts";
import { differencesOf, valueAfter } from "./outcome.ts";

export function findWeakenedWorkloads({ before, after, changes = [] }: Comparison): readonly Consequence[] {
  const live = new Map(before.filter(keepsRunning).map((each) => [keyOf(each), each]));
  const found = changes.flatMap((change) => {
    const present = live.get(change.target.key);
    if (present === undefined || podTemplatePath(change.target.ref) === undefined) return [];
    return [...findLostProbes(change, present), ...findLostReplicas(change, present)];
  });
  if (found.length === 0) return [];
  const workloads = workloadsByNamespace(after);
  const backends = after
    .filter((each) => isService(refOf(each)) && selectsPods(each))
    .flatMap((service) => workloads.get(refOf(service).namespace)?.selectedBy(service) ?? []);
  const served = new Set(backends.map(keyOf));
  return found.filter(({ ref }) => served.has(formatObjectKey(ref)));
}

function findLostProbes(change: Change, live: KubernetesObject): readonly Consequence[] {
  const { ref, body } = change.target;
  const [present, wanted] = [containersOf(live), containersOf(body)];
  const added = wanted.filter(({ name }) => !present.some((each) => each.name === name));
  return present.flatMap(({ name, list, hasProbe }): Consequence[] => {
    // A container that goes has been renamed if another one comes. Otherwise, the probe of any that stays guards the pod.
    const same = wanted.filter((each) => each.name === name);
    const heirs = [same, added].find(({ length }) => length > 0) ?? wanted;
    if (!hasProbe || heirs.some((each) => each.hasProbe)) return [];
    // A probe that a webhook or somebody else has added is in no wanted object, and stays.
    const probe = [...(podTemplatePath(ref) ?? []), "spec", `${list}[name="${name}"]`, "readinessProbe"].join(".");
    const isRemoved = differencesOf(change).some((each) => each.change === "removed" && probe.startsWith(each.path));
    return isRemoved ? [{ reason: "ReadinessProbeLost", ref, container: name }] : [];
  });
}

interface ProbedContainer {
  readonly name: string;
  readonly list: string;
  readonly hasProbe: boolean;
}

/** A native sidecar is an init container, and its probe counts for the pod like any other. */
function containersOf(workload: KubernetesObject): readonly ProbedContainer[] {
  return ["containers", "initContainers"].flatMap((list) =>
    objectsAt(podSpecOf(workload), list).map(({ name, readinessProbe }: JsonObject) => ({
      name: String(name),
      list,
      hasProbe: Boolean(readinessProbe),
    })),
  );
}

/** An apply keeps the number that an autoscaler is in charge of, so then the dry run shows no fall. */
function findLostReplicas(change: Change, live: KubernetesObject): readonly Consequence[] {
  const { ref, body, isAutoscaled } = change.target;
  if (isAutoscaled || typeof memberAt(body, "spec", "replicas") === "number") return [];
  const from = numberAt(live, "spec", "replicas") ?? 1;
  return Number(valueAfter(change, live, "spec", "replicas") ?? 1) < from
    ? [{ reason: "ReplicasLost", ref, from }]
    : [];
}
