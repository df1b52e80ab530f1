/** Which workloads a Service selects. */

import { type JsonValue, type KubernetesObject, memberAt, objectsAt, textAt, textMapAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { groupBy, isHook, isWorkload, podTemplatePath } from "@slipway/objects/facts";

/** What a Service can ask of a pod: each label as `key=value`, and each declared port as `TCP:http` and `TCP:8080`. */
export type Traits = readonly string[];

export interface Workloads {
  readonly objects: readonly KubernetesObject[];
  selectedBy(service: KubernetesObject): readonly KubernetesObject[];
}

/** A set may have thousands of Services and workloads, so those are found by a label. */
export function workloadsByNamespace(all: readonly KubernetesObject[]): ReadonlyMap<string, Workloads> {
  const workloads = all.filter((each) => isWorkload(refOf(each)) && !isHook(each));
  return new Map(
    [...groupBy(workloads, ({ metadata }) => metadata.namespace ?? "")].map(([namespace, objects]) => {
      const entries = objects.flatMap((object) => {
        const traits = traitsOf(object);
        return [...new Set(traits)].map((trait) => ({ trait, traits, object }));
      });
      const byTrait = groupBy(entries, ({ trait }) => trait);
      const select = (service: KubernetesObject): readonly KubernetesObject[] => {
        const selector = selectorOf(service);
        const [fewest = []] = selector.map((label) => byTrait.get(label) ?? []).sort((a, b) => a.length - b.length);
        return fewest.flatMap(({ traits, object }) =>
          selector.every((label) => traits.includes(label)) ? object : [],
        );
      };
      return [namespace, { objects, selectedBy: select }];
    }),
  );
}

export function selectsPods(service: KubernetesObject): boolean {
  return selectorOf(service).length > 0 && textAt(service, "spec", "type") !== "ExternalName";
}

export function selectorOf(service: KubernetesObject): Traits {
  return labelsAt(service, "spec", "selector");
}

export function traitsOf(podOrWorkload: KubernetesObject): Traits {
  const pod = memberAt(podOrWorkload, ...(podTemplatePath(refOf(podOrWorkload)) ?? []));
  const ports = ["containers", "initContainers"]
    .flatMap((list) => objectsAt(pod, "spec", list))
    .flatMap((container) => objectsAt(container, "ports"))
    .flatMap(({ containerPort, name = containerPort, protocol = "TCP" }) => [
      `${protocol}:${name}`,
      `${protocol}:${containerPort}`,
    ]);
  return [...labelsAt(pod, "metadata", "labels"), ...ports];
}

function labelsAt(object: JsonValue | undefined, ...path: string[]): Traits {
  return Object.entries(textMapAt(object, ...path)).map(([key, value]) => `${key}=${value}`);
}

export function keepsRunning(workload: KubernetesObject): boolean {
  return refOf(workload).group !== "batch" && memberAt(workload, "spec", "replicas") !== 0;
}
