import type { GroupVersionKind, KubeClient } from "@slipway/objects";
import type { FollowedTogether } from "@slipway/objects/cluster";

/** Resolves when `followed` has reported every change made before this call. An empty list reveals the current version. */
export async function catchUp(
  followed: FollowedTogether,
  client: KubeClient,
  kind: GroupVersionKind,
  signal: AbortSignal,
): Promise<void> {
  if (followed.isPresent) return;
  const { resourceVersion } = await client.listMetadata(kind, { fieldSelector: "metadata.name=none", signal });
  await followed.reached(Number(resourceVersion), signal);
}
