import type { KubeClient, RequestOptions } from "@slipway/objects";
import type { HelmRelease } from "../plan/helm-releases.ts";
import { deleteObject } from "./apply-change.ts";

/** Makes helm forget a release. What it has installed stays. */
export async function forgetRelease(
  { records }: HelmRelease,
  client: KubeClient,
  { signal }: RequestOptions,
): Promise<void> {
  for (const { ref, uid } of records) await deleteObject(client, ref, uid, "Background", signal);
}
