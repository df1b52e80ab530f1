import { type KubeClient, type ObjectRef, parseApiVersion, type RequestOptions } from "@slipway/objects";

/** The APIServices whose servers do not answer. Nothing is known about their objects, so none counts as absent. */
export async function findUnavailableApis(
  client: KubeClient,
  { signal }: RequestOptions,
): Promise<readonly UnavailableApi[]> {
  const found: UnavailableApi[] = [];
  const onUnavailable = (apiVersion: string): void => {
    const { group, version } = parseApiVersion(apiVersion);
    const name = `${version}.${group}`;
    found.push({
      group,
      service: { group: "apiregistration.k8s.io", version: "v1", kind: "APIService", namespace: "", name },
    });
  };
  await client.kinds({ signal, onUnavailable });
  return found;
}

export interface UnavailableApi {
  readonly group: string;
  readonly service: ObjectRef;
}
