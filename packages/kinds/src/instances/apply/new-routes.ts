/**
 * Decides when a new route is ready. A route of the Gateway API that names no existing Gateway gets no status. Silence
 * must not pass for readiness where it replaces something.
 */

import { type ReadinessRule, readinessOf } from "@slipway/deploy";
import { refOfChild, waiting } from "@slipway/deploy/engine";
import {
  formatObjectKey,
  formatReference,
  type GroupKind,
  type KubernetesObject,
  type ObjectRef,
  objectsAt,
} from "@slipway/objects";
import type { ChildRecords } from "../../record/children.ts";

function isRoute({ group, kind }: GroupKind): boolean {
  return group === "gateway.networking.k8s.io" && kind.endsWith("Route");
}

function isIngress({ group, kind }: GroupKind): boolean {
  return group === "networking.k8s.io" && kind === "Ingress";
}

export function isIngressOrRoute(ref: GroupKind): boolean {
  return isIngress(ref) || isRoute(ref);
}

/** The routes of one pass that are to take over from a dropped child, or from an Ingress that a later revision may drop. */
export class NewRoutes {
  readonly #recorded: ChildRecords;
  readonly #replaced: ObjectRef | undefined;

  constructor(recorded: ChildRecords, dropped: readonly { readonly ref: ObjectRef }[]) {
    this.#recorded = recorded;
    this.#replaced = dropped.find(({ ref }) => isIngressOrRoute(ref))?.ref;
  }

  /** Whether a child is a new route, which it stays until it works. */
  has(ref: ObjectRef, live?: KubernetesObject): boolean {
    if (!isRoute(ref) || (live && isAccepted(live) && readinessOf(live).state === "ready")) return false;
    const record = this.#recorded.get(formatObjectKey(ref));
    if (record?.uid) return record.isNewRoute === true && record.prune === undefined;
    return this.#replaced !== undefined || [...this.#recorded.values()].map(refOfChild).some(isIngress);
  }

  /** The rule for a new route, if it replaces a child. */
  get rule(): ReadinessRule | undefined {
    if (this.#replaced === undefined) return undefined;
    const stays = `${formatReference(this.#replaced)} stays`;
    return (route) => {
      const usual = readinessOf(route);
      if (usual.state !== "ready") return usual;
      return waiting(
        `no Gateway has accepted it, so ${stays}. Check that spec.parentRefs names a Gateway whose controller runs`,
      );
    };
  }
}

function isAccepted(route: KubernetesObject): boolean {
  const { generation } = route.metadata;
  return objectsAt(route, "status", "parents")
    .flatMap((parent) => objectsAt(parent, "conditions"))
    .some(
      ({ type, status, observedGeneration = generation }) =>
        type === "Accepted" && status === "True" && observedGeneration === generation,
    );
}
