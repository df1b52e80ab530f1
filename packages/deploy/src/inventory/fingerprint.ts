import { type JsonValue, type KubernetesObject, sortMembers } from "@slipway/objects";
import { appliedBy } from "@slipway/objects/facts";
import { formatApplyBody } from "../model/apply-body.ts";
import { sha256 } from "./digest.ts";

/**
 * Returns a fingerprint that stays the same while reapplying `body` would be a no-op. Only `live`'s metadata is used.
 *
 * Changing, removing or taking over one of our fields also changes our `managedFields` entry. Only reordering a keyed
 * list goes undetected; for most kinds that increments the generation, which is recorded separately.
 */
export function fingerprintOf(body: KubernetesObject, live: KubernetesObject, manager: string): string | undefined {
  const { apiVersion = "", fieldsV1 } = appliedBy(live, manager) ?? {};
  if (fieldsV1 === undefined) return undefined; // some aggregated servers track no managers, so nothing can be proven
  const parts: JsonValue = [live.metadata.uid ?? "", apiVersion, sortMembers(fieldsV1), sortMembers(body)];
  // As it is sent: a release that sent some characters unescaped has proven nothing about strings that hold them.
  return sha256(formatApplyBody(parts)).slice(0, 22);
}
