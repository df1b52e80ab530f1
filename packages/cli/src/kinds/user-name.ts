import { type KubeClient, textAt } from "@slipway/objects";
import { reviewSelf } from "@slipway/objects/cluster";
import type { CliHost } from "../host.ts";

/** For a history. It is `undefined` if the cluster does not say, which holds up nothing. */
export async function readUserName(client: KubeClient, { interrupted }: CliHost): Promise<string | undefined> {
  // The first request waits for the login, which may open a browser. That must not count against the review's time limit.
  await client.kinds({ signal: interrupted }).catch(() => undefined);
  return textAt(await reviewSelf(client, interrupted).catch(() => undefined), "username") || undefined;
}
