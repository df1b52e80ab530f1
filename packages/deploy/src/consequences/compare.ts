/** The one comparison behind every plan and every guard. Nothing here reads the cluster, or decides what is allowed. */
import { formatObjectKey, type KubernetesObject } from "@slipway/objects";
import { gainedRights, keptPodsOf, keyOf, rollsOut } from "@slipway/objects/facts";
import type { Change } from "../model/change.ts";
import { findChangedImages } from "./changed-images.ts";
import type { Comparison, Consequence } from "./consequence.ts";
import { findContestedClaims } from "./contested-claims.ts";
import { findCutOffServices } from "./cut-off-services.ts";
import { findDroppedSecrets } from "./dropped-secrets.ts";
import { findInterruptedServices } from "./interrupted-services.ts";
import { findUnmounted } from "./mounts.ts";
import { findMovedData } from "./moved-data.ts";
import { changesPods, differencesOf } from "./outcome.ts";
import { findRetention } from "./retention.ts";
import { findWeakenedWorkloads } from "./weakened-workloads.ts";

export function compareChildren(comparison: Comparison): readonly Consequence[] {
  const { before, after, manager, changes = [], deletions = [], claims } = comparison;
  const live = new Map(before.map((each) => [keyOf(each), each]));
  const unmounted = findUnmounted(before, after, manager);
  const ofMounts = [
    ...unmounted.map((mount): Consequence => ({ reason: "ClaimUnmounted", ref: mount.claim, mount })),
    ...findMovedData(comparison, unmounted),
  ];
  return [
    ...ofMounts.filter(({ ref }) => claims?.has(formatObjectKey(ref)) ?? true),
    ...changes.flatMap((change) => findRetention(change, live.get(change.target.key), claims)),
    ...deletions.flatMap(({ ref, data, retainsData }): Consequence[] =>
      data ? [{ reason: retainsData ? "DataLeftBehind" : "DataDeleted", ref, data }] : [],
    ),
    ...findChangedImages(comparison),
    ...findDroppedSecrets(comparison),
    ...findContestedClaims(comparison),
    ...findCutOffServices(comparison),
    ...findInterruptedServices(comparison),
    ...findWeakenedWorkloads(comparison),
    ...deletions.map(({ ref }): Consequence => ({ reason: "Deleted", ref })),
    ...changes.flatMap(findInterruption),
    ...changes.flatMap((change) => findRights(change, live.get(change.target.key))),
  ];
}

function findInterruption(change: Change): readonly Consequence[] {
  const { ref, body } = change.target;
  if (change.action === "recreate") return [{ reason: "Replaced", ref }];
  return rollsOut(ref) && changesPods(change) && !keptPodsOf(body)?.areAll ? [{ reason: "Restarted", ref }] : [];
}

function findRights(change: Change, live: KubernetesObject | undefined): readonly Consequence[] {
  const { ref, body } = change.target;
  const isNew = change.action === "create";
  if (ref.group !== "rbac.authorization.k8s.io") return [];
  if (!isNew && differencesOf(change).every(({ path }) => path.startsWith("metadata"))) return [];
  return [{ reason: "RightsChanged", ref, isNew, gains: gainedRights(live ? [live] : [], [body]) }];
}
