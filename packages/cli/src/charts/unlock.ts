import { gunzipSync, gzipSync } from "node:zlib";
import type { CachedClient } from "@slipway/controller";
import { secrets } from "@slipway/controller/kinds";
import { formatJson, type NamespacedName, objectAt, parseJson, textAt } from "@slipway/objects";

/**
 * Marks the revision that a killed Helm left pending as failed, as Flux does, since it would block the next one. It must
 * not be deleted: it may be the only record of the objects that Helm has created. Returns the latest revision.
 */
export async function unlock({ namespace, name }: NamespacedName, cluster: CachedClient): Promise<number> {
  const { client, signal } = cluster;
  const { items } = await client.listMetadata(secrets, { namespace, labelSelector: `owner=helm,name=${name}`, signal });
  for (const { metadata } of items) {
    if (!metadata.labels?.status?.startsWith("pending-")) continue;
    const secret = await client.get({ ...secrets, namespace, name: metadata.name ?? "" }, { signal });
    if (secret === undefined) continue;
    await cluster.patch(secret, [
      { op: "add", path: "/metadata/labels/status", value: "failed" },
      { op: "add", path: "/data/release", value: asFailed(textAt(secret, "data", "release")) },
    ]);
  }
  return Math.max(0, ...items.map(({ metadata }) => Number(metadata.labels?.version)));
}

/** Helm stores a revision as compressed JSON in base64, which the Secret encodes once more. */
function asFailed(data: string): string {
  const revision = objectAt(parseJson(gunzipSync(Buffer.from(atob(data), "base64")).toString()));
  const info = { ...objectAt(revision, "info"), status: "failed", description: "Interrupted" };
  return btoa(gzipSync(formatJson({ ...revision, info })).toString("base64"));
}
