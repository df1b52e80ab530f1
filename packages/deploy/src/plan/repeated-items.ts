import {
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonValue,
  type KubernetesObject,
  parseApiVersion,
} from "@slipway/objects";
import { findKind, kubernetesSchema } from "@slipway/objects/kubernetes";
import { memberSchema, type StructuralSchema } from "@slipway/objects/schema";

/**
 * Finds list items with the same key, which the server rejects without giving their location: `spec.ports[0] and [2]:
 * both have port 80, protocol "TCP"`. Checks built-in kinds only.
 */
export function findRepeatedItems(object: KubernetesObject): readonly string[] {
  const { group, version } = parseApiVersion(object.apiVersion);
  const kind = findKind(group, version, object.kind);
  return kind === undefined ? [] : [...repeatedItems(object, kubernetesSchema(kind.type), "")];
}

function* repeatedItems(value: JsonValue, schema: StructuralSchema, path: string): Generator<string> {
  if (isJsonObject(value)) {
    for (const [name, member] of Object.entries(value)) {
      const below = memberSchema(schema, name);
      if (member === undefined || below === undefined) continue;
      yield* repeatedItems(member, below, path === "" ? name : `${path}.${name}`);
    }
  }
  const { items } = schema;
  if (!isJsonArray(value) || items === undefined) return;
  const seen = new Map<string, number>();
  for (const [index, item] of value.entries()) {
    const key = keyOf(item, schema);
    const first = key === undefined ? undefined : seen.get(key);
    if (first !== undefined) yield `${path}[${first}] and [${index}]: both have ${key}`;
    else if (key !== undefined) seen.set(key, index);
    yield* repeatedItems(item, items, `${path}[${index}]`);
  }
}

/** Returns the key that identifies a list item, or `undefined` if the list is not keyed. */
function keyOf(item: JsonValue, { listType, listMapKeys, items }: StructuralSchema): string | undefined {
  if (listType === "set") return `the value ${JSON.stringify(item)}`;
  if (listType !== "map" || !isJsonObject(item)) return undefined;
  const keys = listMapKeys.map((name) => {
    const value = getMember(item, name) ?? items?.properties.get(name)?.default;
    return value === undefined ? "" : `${name} ${JSON.stringify(value)}`;
  });
  return keys.filter((text) => text !== "").join(", ");
}
