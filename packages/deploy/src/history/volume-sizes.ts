import { type KubeClient, type RequestOptions, referenceOf } from "@slipway/objects";
import { CONCURRENCY, mapBounded } from "../live/timing.ts";
import { keepClaimSize } from "../model/volume-growth.ts";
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
    return { ...member, body: keepClaimSize(body, live)?.body ?? body };
  });
}
