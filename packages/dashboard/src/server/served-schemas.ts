/** The schemas that a cluster publishes to every user. Tenants may not read KindDefinitions, which hold code and settings. */
import { text as readText } from "node:stream/consumers";
import type { Transport } from "@slipway/deploy/client";
import { isInstanceSchema } from "@slipway/kinds/definitions";
import { type GroupVersionKind, type JsonObject, objectAt, objectsAt, textAt } from "@slipway/objects";

export const applicationGroup = "apps.cozystack.io";

/** By the path of a document: its address, which has a hash of its content, and its schemas of platform kinds. */
export type SchemaCache = Map<string, { readonly address: string; readonly schemas: readonly JsonObject[] }>;

/** `undefined` for a kind that is neither an application nor written in TypeScript. */
export type FindSchema = (kind: GroupVersionKind) => Promise<JsonObject | undefined>;

/** A cluster may have a hundred large documents, so only those that have changed are read again. */
export function schemaFinder(cache: SchemaCache, transport: Transport, signal: AbortSignal): FindSchema {
  async function get(path: string): Promise<JsonObject | undefined> {
    const { status, body } = await transport.send({
      method: "GET",
      path,
      headers: { accept: "application/json" },
      signal,
    });
    const text = await readText(body);
    return status === 200 ? parseObject(text) : undefined;
  }
  let index: ReturnType<typeof get> | undefined;
  async function schemasAt(path: string): Promise<readonly JsonObject[]> {
    index ??= get("/openapi/v3");
    const address = textAt(await index, "paths", path, "serverRelativeURL");
    const known = cache.get(path);
    if (known?.address === address) return known.schemas;
    const document = await get(`/openapi/v3/${path}`);
    const all = objectAt(document, "components", "schemas");
    const schemas = Object.keys(all)
      .map((name) => objectAt(all, name))
      .filter(isOfPlatform);
    if (document !== undefined && address.includes("hash=")) cache.set(path, { address, schemas });
    return schemas;
  }
  const reading = new Map<string, ReturnType<typeof schemasAt>>();
  return async ({ group, version, kind }) => {
    const path = `apis/${group}/${version}`;
    if (!reading.has(path)) reading.set(path, schemasAt(path));
    return (await reading.get(path))?.find((schema) => kindsOf(schema).some((each) => each.kind === kind));
  };
}

function kindsOf(schema: JsonObject): readonly JsonObject[] {
  return objectsAt(schema, "x-kubernetes-group-version-kind");
}

function isOfPlatform(schema: JsonObject): boolean {
  return kindsOf(schema).some(({ group }) => group === applicationGroup) || isInstanceSchema(schema);
}

export function parseObject(text: string): JsonObject | undefined {
  try {
    return objectAt({ parsed: JSON.parse(text) }, "parsed");
  } catch {
    return undefined;
  }
}
