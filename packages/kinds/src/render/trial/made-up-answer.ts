/** Answers a `lookup` or a `list` with a made-up object. A defect that stays the same with it is not the empty cluster's fault. */
import { formatApiVersion, type JsonValue, type KubernetesObject, objectAt } from "@slipway/objects";
import { kubernetesKinds, kubernetesSchema } from "@slipway/objects/kubernetes";
import type { StructuralSchema } from "@slipway/objects/schema";
import { encodeBase64 } from "@slipway/objects/secrets";
import { parseResource } from "../../author/settings.ts";
import type { Lookup } from "../renderer.ts";

/** This passes as a name, a number, a quantity and JSON. */
const anyText = "1";
const maxDepth = 8;

/**
 * Makes an object that has each field and each key that `source` mentions. The fields of a custom resource are unknown,
 * so it has only its metadata.
 */
export function makeUpAnswer(lookup: Lookup, source: string): KubernetesObject {
  const words = new Set([...(source.match(/\w+/g) ?? []), ...(source.match(/(?<=["'`])[\w./-]+(?=["'`])/g) ?? [])]);
  const mapOf = (value: JsonValue): JsonValue => Object.fromEntries(Array.from(words, (word) => [word, value]));
  const fill = (schema: StructuralSchema, depth: number): JsonValue => {
    if (schema.items !== undefined) return [fill(schema.items, depth)];
    if (schema.type === "boolean") return true;
    if (schema.type === "integer" || schema.type === "number") return 1;
    if (schema.type !== "object") return anyText;
    if (schema.properties.size === 0) return mapOf(anyText);
    const fields = [...schema.properties].filter(([name]) => words.has(name) && depth < maxDepth);
    return Object.fromEntries(fields.map(([name, field]) => [name, fill(field, depth + 1)]));
  };
  const builtIn = findBuiltIn(lookup);
  const schema = builtIn && kubernetesSchema(builtIn.type);
  const filled = objectAt(schema ? fill(schema, 0) : { spec: {}, status: {} });
  const metadata = objectAt({ uid: anyText, labels: mapOf(anyText), annotations: mapOf(anyText) });
  return {
    ...filled,
    ...(lookup.resource === "secrets" && { data: mapOf(encodeBase64(anyText)) }),
    apiVersion: formatApiVersion(parseResource(lookup.resource).group, builtIn?.version ?? "v1"),
    kind: builtIn?.kind ?? "",
    metadata: { ...metadata, name: lookup.name || "found", namespace: lookup.namespace ?? "default" },
  };
}

/** Whether {@link makeUpAnswer} has all that the code could look for. It lacks a custom resource's fields, and an item with a particular value. */
export function canAnswerInFull(lookups: readonly Lookup[], source: string): boolean {
  const mayPickByValue = /\.(?:find|filter|some)\(/.test(source);
  return lookups.every((lookup) => findBuiltIn(lookup) !== undefined && !mayPickByValue);
}

function findBuiltIn(lookup: Lookup): ReturnType<typeof kubernetesKinds>[number] | undefined {
  const { resource, group } = parseResource(lookup.resource);
  return kubernetesKinds().find((each) => each.group === group && each.plural === resource);
}
