/** Finds the Services that a plan cuts off from their pods. Those pods would stay ready, so no wave could notice. */

import type { Change } from "@slipway/deploy";
import type { ChildRecord } from "@slipway/deploy/engine";
import {
  builtInScope,
  formatReference,
  type JsonValue,
  jsonEquals,
  type KubernetesObject,
  memberAt,
  objectsAt,
  textAt,
  textMapAt,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isService, keyOf, podTemplatePath } from "@slipway/objects/facts";
import type { LiveObjects } from "../../../record/children.ts";
import { activePodsIn, isPodOf, type PodReader } from "../workloads/pods.ts";

/** What a Service can ask of a pod: each label as `key=value`, and each declared port as `TCP:http` and `TCP:8080`. */
type Traits = readonly string[];

export interface CutOff {
  readonly message: string;
  /** `false` for a port's number, on which a container may listen without declaring it. */
  readonly isCertain: boolean;
}

interface Planned {
  readonly changes: readonly Change[];
  readonly dropped: readonly { readonly live: KubernetesObject; readonly prune: ChildRecord["prune"] }[];
  readonly live: LiveObjects;
}

export async function findCutOffServices(plan: Planned, options: PodReader): Promise<readonly CutOff[]> {
  const { changes, dropped, live } = plan;
  const changing = changes.filter(({ action }) => action !== "unchanged");
  if (changing.length + dropped.length === 0) return [];
  const staying = dropped.filter(({ prune }) => prune === "AfterNextChange").map((each) => each.live);
  const custom = changing.filter(({ target }) => builtInScope(target.ref) === undefined);
  const found: CutOff[] = [];
  for (const { ref, key, body } of changes.map(({ target }) => target)) {
    const present = live.get(key);
    if (!isService(ref) || present === undefined || ![present, body].every(selectsPods)) continue;
    const isWorkload = (each: KubernetesObject): boolean =>
      each.metadata.namespace === ref.namespace && podTemplatePath(refOf(each)) !== undefined;
    const workloads = [...live.values()].filter(isWorkload);
    const backends = workloads.filter((each) => selectedBy(present, [traitsOf(each)]).length > 0);
    const rendered = [...changes.map(({ target }) => target.body), ...staying]
      .filter((each) => isWorkload(each) && canSucceed(each, backends))
      .map(traitsOf);
    if (findMisses(body, rendered).length === 0) continue;

    const pods = await activePodsIn(ref.namespace, options);
    const before = [...workloads, ...pods].map(traitsOf);
    if (selectedBy(present, before).length === 0) continue;
    // An operator or a nested kind may be about to make the pods that the Service asks for.
    const keepsBackend = backends.some((each) => !dropped.some((child) => child.live === each));
    const isForeseeable = custom.length === 0 || keepsBackend;
    const known = findMisses(present, before);
    const after = [...rendered, ...pods.flatMap((pod) => successorsOf(pod, workloads, rendered))];
    for (const miss of findMisses(body, after).filter((each) => !known.some((other) => jsonEquals(each, other)))) {
      const fact =
        "selector" in miss
          ? `its selector ${miss.selector} matches no pod`
          : `none of its pods declares the targetPort ${JSON.stringify(miss.targetPort)}`;
      const isCertain = "selector" in miss || (typeof miss.targetPort === "string" && miss.targetPort !== "");
      found.push({
        message: `${formatReference({ ...ref, namespace: "" })}: ${fact}`,
        isCertain: isCertain && isForeseeable,
      });
    }
  }
  return found;
}

/** Neither a Job nor a workload without replicas takes over from one that keeps running. Scaling that one down is deliberate. */
function canSucceed(workload: KubernetesObject, backends: readonly KubernetesObject[]): boolean {
  const keepsRunning = (each: KubernetesObject): boolean =>
    refOf(each).group !== "batch" && memberAt(each, "spec", "replicas") !== 0;
  const running = backends.filter(keepsRunning);
  return keepsRunning(workload) || running.length === 0 || running.some((each) => keyOf(each) === keyOf(workload));
}

/** A child's pod is replaced by a rendered one, which gets the same labels and sidecars at run time. Other pods stay. */
function successorsOf(
  pod: KubernetesObject,
  workloads: readonly KubernetesObject[],
  rendered: readonly Traits[],
): readonly Traits[] {
  const owner = workloads.find((each) => isPodOf(each, pod));
  if (owner === undefined) return [traitsOf(pod)];
  const templated = traitsOf(owner);
  const added = traitsOf(pod).filter((trait) => !templated.includes(trait));
  return rendered.map((traits) => [...traits, ...added]);
}

type Miss = { readonly selector: string } | { readonly targetPort: JsonValue | undefined };

function findMisses(service: KubernetesObject, pods: readonly Traits[]): readonly Miss[] {
  const selected = selectedBy(service, pods);
  if (selected.length === 0) return [{ selector: selectorOf(service).join(",") }];
  return objectsAt(service, "spec", "ports").flatMap(({ port, targetPort = port, protocol = "TCP" }) =>
    selected.some((traits) => traits.includes(`${protocol}:${targetPort}`)) ? [] : { targetPort },
  );
}

function selectsPods(service: KubernetesObject): boolean {
  return selectorOf(service).length > 0 && textAt(service, "spec", "type") !== "ExternalName";
}

function selectedBy(service: KubernetesObject, pods: readonly Traits[]): readonly Traits[] {
  const selector = selectorOf(service);
  return pods.filter((traits) => selector.every((label) => traits.includes(label)));
}

function selectorOf(service: KubernetesObject): Traits {
  return labelsAt(service, "spec", "selector");
}

function traitsOf(podOrWorkload: KubernetesObject): Traits {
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
