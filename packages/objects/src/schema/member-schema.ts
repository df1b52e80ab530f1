import type { StructuralSchema } from "./structural-schema.ts";

/** Returns the schema for the member `name`, from `properties` or else `additionalProperties`. */
export function memberSchema(schema: StructuralSchema, name: string): StructuralSchema | undefined {
  const { additionalProperties } = schema;
  return schema.properties.get(name) ?? (typeof additionalProperties === "object" ? additionalProperties : undefined);
}
