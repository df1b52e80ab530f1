/** The first charts had no schema, so a values file that has worked with them may have any other values. Those are ignored. */
import { isJsonObject, type JsonObject } from "@slipway/objects";
import { describeUnknown, type Schema } from "./schema.ts";

export function withoutUnknown(
  values: JsonObject,
  schema: Schema,
  warn: (text: string) => void,
  path = "",
): JsonObject {
  const { properties } = schema;
  if (properties === undefined) return values;
  const known = Object.entries(values).flatMap(([name, field]) => {
    const own = Object.hasOwn(properties, name) ? properties[name] : undefined;
    if (own) return [[name, isJsonObject(field) ? withoutUnknown(field, own, warn, `${path}${name}.`) : field]];
    warn(`${path}${name} is ignored, because ${describeUnknown(name, schema)}`);
    return [];
  });
  return Object.fromEntries(known);
}

/** The schema with which Helm lets unknown values through. */
export function openSchema(schema: Schema): Schema {
  const { properties, additionalProperties: _, ...rest } = schema;
  if (properties === undefined) return schema;
  const opened = Object.entries(properties).map(([name, each]) => [name, openSchema(each)]);
  return { ...rest, properties: Object.fromEntries(opened) };
}

/** Actions of Helm that remove the unknown values from `$values`. */
export function formatRemoval(schema: Schema): string[] {
  return forEachUnknown(schema, "$values", (map) => `{{ $_ := unset ${map} $name }}`);
}

/** Actions of Helm that print a line for each unknown value. */
export function formatWarnings(schema: Schema): string[] {
  return forEachUnknown(
    schema,
    "$.Values",
    (_, path) => `\nWarning: ${path}{{ $name }} is ignored, because there is no such value.`,
  );
}

function forEachUnknown(
  { properties }: Schema,
  map: string,
  action: (map: string, path: string) => string,
  path = "",
): string[] {
  if (properties === undefined) return [];
  const names = Object.keys(properties).map((name) => JSON.stringify(name));
  return [
    `{{- range $name, $_ := omit (default dict ${map}) ${names.join(" ")} }}${action(map, path)}{{ end }}`,
    ...Object.entries(properties).flatMap(([name, each]) =>
      forEachUnknown(each, `(${map}).${name}`, action, `${path}${name}.`),
    ),
  ];
}
