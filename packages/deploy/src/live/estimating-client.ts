import type { KubeClient, KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { appliedBy } from "@slipway/objects/facts";
import { predict } from "../model/predict.ts";

/**
 * For somebody who may read an object, but not write it: an apply's dry run that `isRefused` accepts is merged here instead.
 *
 * @param judge turns the merged object into the answer
 */
export function estimatingDryRuns(
  client: KubeClient,
  isRefused: (error: unknown) => boolean,
  onEstimate: () => void,
  judge?: (merged: KubernetesObject, live: KubernetesObject | undefined) => Promise<KubernetesObject>,
): KubeClient {
  return {
    ...client,
    async apply(body, options) {
      try {
        return await client.apply(body, options);
      } catch (error) {
        if (options.dryRun !== true || !isRefused(error)) throw error;
        const live = await client.get(refOf(body), { signal: options.signal });
        const merged = live && predict(live, body, { replaced: [appliedBy(live, options.fieldManager) ?? []].flat() });
        onEstimate();
        return judge?.(merged ?? body, live) ?? merged ?? body;
      }
    },
  };
}
