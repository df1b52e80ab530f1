/** Reads all that a server offers and stores, with a client that shares no code with any release. */
import { expect } from "vitest";
import type { HttpsClient, HttpsResponse } from "../../support/control-plane-process.ts";

type Body = HttpsResponse["body"];

/** Requires success. A field `big` is the text `int:DIGITS` here, so that the test itself rounds nothing. */
export async function send(client: HttpsClient, method: string, path: string, body?: object): Promise<Body> {
  const bytes = body && Buffer.from(JSON.stringify(body).replace(/"int:(\d+)"/g, "$1"));
  const headers = method === "PATCH" ? { "content-type": "application/merge-patch+json" } : undefined;
  const { status, text } = await client.send(method, path, bytes, headers);
  if (status >= 300) throw new Error(`${method} ${path}: ${text}`);
  return JSON.parse(text.replace(/(?<="big":)\d+/g, '"int:$&"'));
}

export async function expectGone(client: HttpsClient, path: string): Promise<void> {
  await expect.poll(async () => (await client.send("GET", path)).status, { message: path }).toBe(404);
}

interface Resource {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly namespaced: boolean;
  readonly verbs: readonly string[];
}

const baseOf = (apiVersion: string): string => (apiVersion === "v1" ? "/api/v1" : `/apis/${apiVersion}`);

export function collectionOf({ apiVersion, name, namespaced }: Resource, namespace?: string): string {
  return `${baseOf(apiVersion)}${namespaced && namespace ? `/namespaces/${namespace}` : ""}/${name}`;
}

export async function discover(client: HttpsClient): Promise<Resource[]> {
  const versions = (await send(client, "GET", "/apis")).groups.flatMap((group: Body) => group.versions);
  const found: Resource[] = [];
  for (const apiVersion of ["v1", ...versions.map((version: Body) => version.groupVersion)])
    for (const each of (await send(client, "GET", baseOf(apiVersion))).resources) found.push({ ...each, apiVersion });
  return found;
}

const wellKnown = ["/healthz", "/livez", "/readyz", "/version", "/metrics", "/openapi/v2", "/openapi/v3"];

/** Lists each verb of each resource, and the other paths that answer. */
export async function readRoutes(client: HttpsClient): Promise<string[]> {
  const routes = (await discover(client)).flatMap((each) => each.verbs.map((verb) => `${verb} ${collectionOf(each)}`));
  for (const path of new Set([...wellKnown, ...((await client.send("GET", "/")).body?.paths ?? [])]))
    if ((await client.send("GET", path)).status === 200) routes.push(path);
  return routes;
}

/** The server rewrites these at each start, or computes them on request. */
const transient =
  /\/(events|componentstatuses|options|endpoints|endpointslices)\/|\/kube-(system|node-lease)\/leases\/|\/default\/services\/kubernetes$/;

/** Resolves to the durable part of each object, by its path. */
export async function readObjects(client: HttpsClient): Promise<Record<string, object>> {
  const objects: Record<string, object> = {};
  for (const resource of await discover(client)) {
    if (!resource.verbs.includes("list") || transient.test(`${collectionOf(resource)}/`)) continue;
    for (const item of (await send(client, "GET", collectionOf(resource))).items) {
      const path = `${collectionOf(resource, item.metadata.namespace)}/${item.metadata.name}`;
      if (!transient.test(path)) objects[path] = durable({ apiVersion: resource.apiVersion, ...item });
    }
  }
  return objects;
}

/** Controllers may rewrite the status of their own kinds, and a release may add fields to its own CRD. */
export function durable({ status, metadata: { resourceVersion, managedFields, ...metadata }, ...rest }: Body): object {
  const generation = metadata.name === "kinddefinitions.kinds.slipway" ? undefined : metadata.generation;
  return {
    ...rest,
    metadata: { ...metadata, generation },
    ...(rest.apiVersion.startsWith("example.com/") && { status }),
  };
}

/** Lists what `after` has lost or changed. It may have more than `before`. */
export function findLosses(before: Body, after: Body, path = ""): string[] {
  if (before instanceof Object && after instanceof Object)
    return Object.keys(before).flatMap((key) => findLosses(before[key], after[key], `${path}.${key}`));
  if (before === undefined || before === after) return [];
  return [`${path}: ${JSON.stringify(before).slice(0, 200)} is now ${JSON.stringify(after)?.slice(0, 200)}`];
}
