/** Finds the Services that a plan cuts off from their pods. Those pods would stay ready, so no wave could notice. */

import { builtInScope, type JsonValue, jsonEquals, type KubernetesObject, objectsAt } from "@slipway/objects";
import { isPodOf, isService, keyOf } from "@slipway/objects/facts";
import { keepsRunning, selectorOf, selectsPods, type Traits, traitsOf, workloadsByNamespace } from "./backends.ts";
import type { Comparison, Consequence } from "./consequence.ts";

export function findCutOffServices({ before, after, changes = [], pods }: Comparison): readonly Consequence[] {
  const services = changes.filter(({ target }) => isService(target.ref));
  if (services.length === 0) return [];
  const live = new Map(before.map((each) => [keyOf(each), each]));
  const wanted = new Set(after.map(keyOf));
  const [earlier, later] = [workloadsByNamespace(before), workloadsByNamespace(after)];
  const changesCustom = changes.some(({ action, target }) => action !== "unchanged" && !builtInScope(target.ref));
  return services.flatMap(({ target: { ref, key, body } }): Consequence[] => {
    const present = live.get(key);
    if (present === undefined || ![present, body].every(selectsPods)) return [];
    const workloads = earlier.get(ref.namespace)?.objects ?? [];
    const selects = (service: KubernetesObject, all = earlier): readonly KubernetesObject[] =>
      all.get(ref.namespace)?.selectedBy(service) ?? [];
    const backends = selects(present);
    const successors = (some: readonly KubernetesObject[]): readonly Traits[] =>
      some.filter((each) => canSucceed(each, backends)).map(traitsOf);
    if (findMisses(body, successors(selects(body, later))).length === 0) return [];
    if (pods === undefined) return [{ reason: "ServiceInDoubt", ref, fact: "no wanted workload serves it" }];

    const running = pods.filter(({ metadata }) => metadata.namespace === ref.namespace);
    const traits = [...workloads, ...running].map(traitsOf);
    if (selectedBy(present, traits).length === 0) return [];
    // An operator or a nested kind may be about to make the pods that the Service asks for.
    const isForeseeable = !changesCustom || backends.some((each) => wanted.has(keyOf(each)));
    const known = findMisses(present, traits);
    const rendered = successors(later.get(ref.namespace)?.objects ?? []);
    const next = [...rendered, ...running.flatMap((pod) => successorsOf(pod, workloads, rendered))];
    return findMisses(body, next)
      .filter((each) => !known.some((other) => jsonEquals(each, other)))
      .map((miss) => {
        const fact =
          "selector" in miss
            ? `its selector ${miss.selector} matches no pod`
            : `none of its pods declares the targetPort ${JSON.stringify(miss.targetPort)}`;
        const isCertain = "selector" in miss || (typeof miss.targetPort === "string" && miss.targetPort !== "");
        return { reason: isCertain && isForeseeable ? "ServiceCutOff" : "ServiceInDoubt", ref, fact };
      });
  });
}

/** Neither a Job nor a workload without replicas takes over from one that keeps running. Scaling that one down is deliberate. */
function canSucceed(workload: KubernetesObject, backends: readonly KubernetesObject[]): boolean {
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

function selectedBy(service: KubernetesObject, pods: readonly Traits[]): readonly Traits[] {
  const selector = selectorOf(service);
  return pods.filter((traits) => selector.every((label) => traits.includes(label)));
}
