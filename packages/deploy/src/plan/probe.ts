import { ApiStatusError, type KubeClient, type KubernetesObject, type RequestOptions } from "@slipway/objects";
import { exceedsQuota } from "@slipway/objects/facts";
import type { DeployHost } from "../live/timing.ts";
import { withAllocatedOf, withoutAllocated } from "../model/allocated.ts";

const probePrefix = "slipway-probe-";

export function isProbe(name: string): boolean {
  return name.startsWith(probePrefix);
}

export interface ProbeOptions extends RequestOptions {
  readonly fieldManager: string;
  readonly host: DeployHost;
  /** Where to try a namespaced object. @default its own namespace */
  readonly namespace?: string | undefined;
}

/**
 * Checks whether the server would accept `body` as a new object, using a dry run under an unused name. This
 * distinguishes an invalid object from an invalid update.
 *
 * @returns the error, or the object as a first installation would have it, without values that the dry run has allocated
 */
export async function probe(
  body: KubernetesObject,
  client: KubeClient,
  { fieldManager, host, namespace, signal }: ProbeOptions,
): Promise<ApiStatusError | KubernetesObject> {
  const name = `${probePrefix}${Math.floor(host.random() * 2 ** 32).toString(16)}`;
  const { metadata } = body;
  const inPlace = namespace === undefined || metadata.namespace === undefined ? {} : { namespace };
  const copy = { ...withoutAllocated(body), metadata: { ...metadata, name, ...inPlace } };
  try {
    return withAllocatedOf(body, await client.apply(copy, { fieldManager, dryRun: true, signal }));
  } catch (error) {
    if (ApiStatusError.isApiStatusError(error)) return error;
    throw error;
  }
}

/** Whether only the copy was refused: for its name, or because the original already fills a quota. */
export function isAboutProbe(error: ApiStatusError): boolean {
  const causes = error.status.details?.causes ?? [];
  return exceedsQuota(error) || (causes.length > 0 && causes.every(({ field }) => field === "metadata.name"));
}
