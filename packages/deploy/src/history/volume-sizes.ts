import {
  compareQuantities,
  type KubeClient,
  type KubernetesObject,
  memberAt,
  objectAt,
  parseQuantity,
  type Quantity,
  type RequestOptions,
  referenceOf,
} from "@slipway/objects";
import { CONCURRENCY, mapBounded } from "../live/timing.ts";
import type { Member } from "./snapshot.ts";

/** A volume cannot shrink, so a claim that has grown since the revision keeps its size rather than block the rollback. */
export function keepVolumeSizes(
  members: readonly Member[],
  client: KubeClient,
  options: RequestOptions,
): Promise<readonly Member[]> {
  return mapBounded(members, CONCURRENCY, async (member) => {
    const { body } = member;
    if (body.apiVersion !== "v1" || body.kind !== "PersistentVolumeClaim") return member;
    const live = await client.get({ ...referenceOf(body), group: "", version: "v1" }, options);
    if (live === undefined || compareQuantities(sizeOf(live), sizeOf(body)) <= 0) return member;
    const spec = objectAt(body, "spec");
    const resources = objectAt(spec, "resources");
    const requests = { ...objectAt(resources, "requests"), storage: requestOf(live) };
    return { ...member, body: { ...body, spec: { ...spec, resources: { ...resources, requests } } } };
  });
}

function requestOf(claim: KubernetesObject): string {
  return String(memberAt(claim, "spec", "resources", "requests", "storage") ?? 0);
}

function sizeOf(claim: KubernetesObject): Quantity {
  return parseQuantity(requestOf(claim));
}
