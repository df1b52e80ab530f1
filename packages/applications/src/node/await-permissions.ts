import type { KubeClient } from "@slipway/objects";
import { pause } from "@slipway/objects/cluster";
import { type Feature, features, findDeniedFeatures } from "./permissions.ts";

export interface AwaitPermissionsOptions {
  readonly client: Pick<KubeClient, "create">;
  readonly tell: (line: string) => void;
  readonly signal: AbortSignal;
}

const retryMs = 5_000;

/** Waits for the permissions that the server cannot start without. Logs and returns the other features that lack theirs. */
export async function awaitPermissions({ client, tell, signal }: AwaitPermissionsOptions): Promise<Feature[]> {
  for (;;) {
    const denied = await findDeniedFeatures(client, features);
    const blocking = denied.find(({ feature }) => feature.need === "start");
    if (blocking === undefined) {
      for (const { feature, missing } of denied) tell(`Feature "${feature.name}" is off: no permission to ${missing}`);
      return denied.map(({ feature }) => feature);
    }
    tell(`Waiting for permission to ${blocking.missing}. Run slipway doctor for details.`);
    await pause(retryMs, signal);
    signal.throwIfAborted();
  }
}
