/** Finds the Services that have no ready endpoint while a change is made. They work again afterwards, so no wave could notice. */

import {
  formatObjectKey,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
  numberAt,
  type ObjectKey,
  objectsAt,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isService, keptPodsOf, keyOf } from "@slipway/objects/facts";
import type { Change } from "../model/change.ts";
import { keepsRunning, selectorOf, selectsPods, traitsOf, workloadsByNamespace } from "./backends.ts";
import type { Comparison, Consequence } from "./consequence.ts";
import { changesPods, valueAfter } from "./outcome.ts";
import { shortName } from "./wording.ts";

/** A Service before and after a change, with the workloads that it selects. */
interface Transition {
  readonly present: KubernetesObject;
  readonly next: KubernetesObject;
  /** The live workloads that serve it now. */
  readonly backends: readonly KubernetesObject[];
  /** The live workloads that its next selector matches. */
  readonly bridges: readonly KubernetesObject[];
  /** The wanted workloads that serve it in the end. */
  readonly successors: readonly KubernetesObject[];
}

export function findInterruptedServices({
  before,
  after,
  changes = [],
  deletions = [],
}: Comparison): readonly Consequence[] {
  const services = before.filter((each) => isService(refOf(each)) && selectsPods(each));
  if (services.length === 0) return [];
  const changeAt = new Map(changes.map((change) => [change.target.key, change]));
  const goingFirst = new Set(deletions.flatMap(({ ref, goesFirst }) => (goesFirst ? formatObjectKey(ref) : [])));
  const whyDown = (workload: KubernetesObject): string | undefined => {
    const change = changeAt.get(keyOf(workload));
    const fact = goingFirst.has(keyOf(workload))
      ? "is deleted before its successor is ready"
      : change && whyAllPodsStop(change, workload);
    return fact && `${shortName(refOf(workload))} ${fact}`;
  };
  const [earlier, later] = [workloadsByNamespace(before.filter(keepsRunning)), workloadsByNamespace(after)];
  return services.flatMap((present): Consequence[] => {
    const [ref, change] = [refOf(present), changeAt.get(keyOf(present))];
    const next = change?.target.body ?? present;
    const backends = earlier.get(ref.namespace)?.selectedBy(present) ?? [];
    const bridges = earlier.get(ref.namespace)?.selectedBy(next) ?? [];
    const successors = later.get(ref.namespace)?.selectedBy(next) ?? [];
    // A Service without successors is cut off for good, or is served by pods that others make.
    if (backends.length === 0 || successors.length === 0) return [];
    const transition = { present, next, backends, bridges, successors };
    const isLate = switchesLate(transition, change?.target.dependsOn ?? []);
    const outages = (isLate ? backends : bridges).map(whyDown);
    const ofService = change?.action === "recreate" ? "it is replaced" : isLate ? undefined : findMismatch(transition);
    const fact = ofService ?? (outages.includes(undefined) ? undefined : outages[0]);
    return fact === undefined ? [] : [{ reason: "ServiceInterrupted", ref, fact }];
  });
}

/** Whether the Service changes only once a successor is ready, and has endpoints in its present form until then. */
function switchesLate({ present, backends, successors }: Transition, dependsOn: readonly ObjectKey[]): boolean {
  const asked = [...selectorOf(present), ...objectsAt(present, "spec", "ports").map(targetOf)];
  return successors.some((successor) => {
    if (!dependsOn.includes(keyOf(successor))) return false;
    const former = backends.find((each) => keyOf(each) === keyOf(successor));
    return former === undefined || asked.every((trait) => !anyHas([former], trait) || anyHas([successor], trait));
  });
}

/** Says what the changed Service asks for that only the new pods have. A port that it gains has had no clients. */
function findMismatch({ present, next, bridges, successors }: Transition): string | undefined {
  if (bridges.length === 0) return `only the new pods match its selector ${selectorOf(next).join(",")}`;
  const [had, ports] = [objectsAt(present, "spec", "ports"), objectsAt(next, "spec", "ports")];
  const kept = ports.filter(({ port, name }) => had.some((each) => each.port === port || each.name === name));
  const moved = (kept.length > 0 ? kept : ports).find((port) => {
    const target = targetOf(port);
    return !had.map(targetOf).includes(target) && !anyHas(bridges, target) && anyHas(successors, target);
  });
  return moved && `only the new pods have its targetPort ${JSON.stringify(moved.targetPort ?? moved.port)}`;
}

function targetOf({ port, targetPort = port, protocol = "TCP" }: JsonObject): string {
  return `${protocol}:${targetPort}`;
}

function anyHas(workloads: readonly KubernetesObject[], trait: string): boolean {
  return workloads.some((each) => traitsOf(each).includes(trait));
}

/** Says why a workload has no ready pod at some time during its change. The text follows the workload's name. */
function whyAllPodsStop(change: Change, live: KubernetesObject): string | undefined {
  if (change.action === "recreate") return "is replaced";
  const setting = (...field: string[]): JsonValue | undefined => valueAfter(change, live, "spec", ...field);
  const replicas = Number(setting("replicas") ?? 1);
  if (replicas === 0) return "is scaled to 0";
  if (!changesPods(change) || keptPodsOf(change.target.body) !== undefined) return undefined;
  const strategy = live.kind === "Deployment" ? "strategy" : "updateStrategy";
  const [unavailable, surge] = ["maxUnavailable", "maxSurge"].map((name) => setting(strategy, "rollingUpdate", name));
  const ifAllOf = (pods: number, stopped: number): string | undefined => {
    if (pods === 0 || stopped < pods) return undefined;
    return pods === 1
      ? "stops its only pod before the new one is ready"
      : `may stop all its pods at once, with maxUnavailable ${unavailable}`;
  };
  switch (live.kind) {
    case "Deployment": {
      if (setting(strategy, "type") === "Recreate") return "stops all its pods first, with the strategy Recreate";
      // A Deployment that may add no pod stops one, even if its share rounds down to none.
      const least = podsIn(surge ?? "25%", replicas) === 0 ? 1 : 0;
      return ifAllOf(replicas, Math.max(least, Math.floor(podsIn(unavailable ?? "25%", replicas))));
    }
    case "StatefulSet":
      return ifAllOf(replicas, Math.max(1, Math.floor(podsIn(unavailable ?? 1, replicas))));
    case "DaemonSet": {
      const nodes = numberAt(live, "status", "desiredNumberScheduled") ?? 0;
      return ifAllOf(nodes, Math.ceil(podsIn(unavailable ?? 1, nodes)));
    }
    default:
      return undefined;
  }
}

/** Resolves a number or a percentage of pods, without rounding. */
function podsIn(amount: JsonValue, all: number): number {
  return typeof amount === "string" ? (Number.parseInt(amount, 10) * all) / 100 : Number(amount);
}
