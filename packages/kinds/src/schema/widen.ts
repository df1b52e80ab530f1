import { getMember, isJsonObject, type JsonObject, jsonEquals, objectAt, textsAt } from "@slipway/objects";
import { pathsOf, schemaAt } from "./field-paths.ts";

const keepsUnknown = "x-kubernetes-preserve-unknown-fields";

/** Returns `schema` with room for all that `earlier` allows: it gains the fields that it lacks, and loses the limits that differ. */
export function widenSchema(schema: JsonObject, earlier: JsonObject): JsonObject {
  if (jsonEquals(schema, earlier)) return schema;
  const isSame = (keyword: string): boolean => jsonEquals(schema[keyword], earlier[keyword]);
  const allowances = Object.entries({ ...earlier, ...schema }).filter(([keyword]) =>
    ["description", "title", "nullable", keepsUnknown].includes(keyword),
  );
  if (shapeOf(schema) !== shapeOf(earlier)) return { ...Object.fromEntries(allowances), [keepsUnknown]: true };

  // Rules and the keys of a list need the types of their fields.
  const keepsTypes = pathsOf(schema).every((path) => {
    const other = schemaAt(earlier, path);
    return other === undefined || shapeOf(other) === shapeOf(schemaAt(schema, path) ?? {});
  });
  const kept = Object.entries(schema).flatMap(([keyword, value]) => {
    const other = earlier[keyword];
    if (["items", "additionalProperties"].includes(keyword) && isJsonObject(value) && isJsonObject(other))
      return [[keyword, widenSchema(value, other)]];
    if (/^x-kubernetes-(list-|validations)/.test(keyword) && !(keepsTypes && isSame("x-kubernetes-list-map-keys")))
      return [];
    return keyword === "default" || isSame(keyword) ? [[keyword, value]] : [];
  });
  const required = textsAt(schema, "required").filter((name) => textsAt(earlier, "required").includes(name));
  return {
    ...Object.fromEntries([...kept, ...allowances]),
    ...(required.length > 0 && { required }),
    ...((schema.properties ?? earlier.properties) !== undefined && { properties: widenFields(schema, earlier) }),
  };
}

/** The `properties` of an object that has the fields of both schemas. */
export function widenFields(schema: JsonObject, earlier: JsonObject): JsonObject {
  const [own, others] = [objectAt(schema, "properties"), objectAt(earlier, "properties")];
  return Object.fromEntries(
    Object.entries({ ...own, ...others }).map(([name, other]) => [
      name,
      widenSchema(objectAt(getMember(own, name) ?? other), objectAt(other)),
    ]),
  );
}

/** A schema's type, and whether it is a map. A structural schema cannot offer a choice between two such shapes. */
function shapeOf(schema: JsonObject): string {
  return `${schema.type} ${schema.additionalProperties !== undefined}`;
}
