import { byCodeUnit, conditionOf, type KubernetesObject, textAt } from "@slipway/objects";

const annotation = "endpoints.kubernetes.io/last-change-trigger-time";

type Annotations = Readonly<Record<string, string>>;

/** Computes the `last-change-trigger-time` annotation: the time of the change that caused an endpoints update. */
export class TriggerTimes {
  /** The last readiness transition of each pod, by Service `namespace/name` and then by pod uid. */
  readonly #seen = new Map<string, ReadonlyMap<string | undefined, string>>();

  /**
   * Returns a function that sets the annotation to the earliest change since the last call, or removes it if nothing
   * changed.
   */
  observe(
    { metadata }: KubernetesObject,
    pods: readonly KubernetesObject[],
  ): (annotations?: Annotations) => Annotations {
    const key = `${metadata.namespace}/${metadata.name}`;
    const before = this.#seen.get(key);
    const times = new Map(
      pods.map((pod) => [pod.metadata.uid, textAt(conditionOf(pod, "Ready"), "lastTransitionTime")]),
    );
    this.#seen.set(key, times);
    const changed = [...times].filter(([uid, time]) => time > (before?.get(uid) ?? "")).map(([, time]) => time);
    const time = before === undefined ? metadata.creationTimestamp : changed.sort(byCodeUnit)[0];
    return ({ [annotation]: _, ...others } = {}) => (time === undefined ? others : { ...others, [annotation]: time });
  }

  forget(namespace: string, name: string): void {
    this.#seen.delete(`${namespace}/${name}`);
  }
}
