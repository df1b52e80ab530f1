import type { KubeClient, RequestOptions } from "@slipway/objects";

/** A client of a remote cluster can also ask for its version. */
export interface VersionClient extends KubeClient {
  serverVersion?(options?: RequestOptions): Promise<string>;
}

/** Returns the server's `gitVersion`, such as `v1.36.2`, or `undefined` for a cluster in this process. */
export async function serverVersionOf(client: VersionClient, options: RequestOptions): Promise<string | undefined> {
  return client.serverVersion?.(options);
}
