import type { JsonArray, JsonObject, JsonValue } from "../json/json.ts";
import type { SchemaPattern } from "./pattern.ts";

/** In code unit order, as Kubernetes lists them. */
export const schemaTypes = ["array", "boolean", "integer", "number", "object", "string"] as const;
export type SchemaType = (typeof schemaTypes)[number];

export const listTypes = ["atomic", "set", "map"] as const;
type ListType = (typeof listTypes)[number];

export const mapTypes = ["atomic", "granular"] as const;
type MapType = (typeof mapTypes)[number];

/**
 * An apiextensions v1 schema, read once and frozen.
 *
 * Only `parseStructuralSchema` makes one. It bounds depth and size, so the functions that walk a schema need no
 * bound of their own: they go no deeper into a value than the schema goes.
 */
export interface StructuralSchema {
  /** Absent with {@link intOrString} or {@link preserveUnknownFields}, in junctors, and where a lenient schema has none. */
  readonly type?: SchemaType | undefined;
  readonly format?: string | undefined;
  readonly title?: string | undefined;
  readonly description?: string | undefined;
  readonly nullable: boolean;
  /** Absent also for `default: null`, which counts as no default. */
  readonly default?: JsonValue | undefined;
  /** In the order of the schema. Empty when there are none. */
  readonly properties: ReadonlyMap<string, StructuralSchema>;
  /** `true` allows any further member, `false` none. */
  readonly additionalProperties?: StructuralSchema | boolean | undefined;
  readonly items?: StructuralSchema | undefined;
  readonly required: readonly string[];
  /** Never empty. */
  readonly enum?: JsonArray | undefined;
  readonly pattern?: SchemaPattern | undefined;
  readonly minimum?: number | bigint | undefined;
  readonly exclusiveMinimum: boolean;
  readonly maximum?: number | bigint | undefined;
  readonly exclusiveMaximum: boolean;
  readonly multipleOf?: number | bigint | undefined;
  readonly minLength?: number | undefined;
  readonly maxLength?: number | undefined;
  readonly minItems?: number | undefined;
  readonly maxItems?: number | undefined;
  readonly minProperties?: number | undefined;
  readonly maxProperties?: number | undefined;
  readonly uniqueItems: boolean;
  readonly allOf: readonly StructuralSchema[];
  readonly anyOf: readonly StructuralSchema[];
  readonly oneOf: readonly StructuralSchema[];
  readonly not?: StructuralSchema | undefined;
  /** `x-kubernetes-preserve-unknown-fields` */
  readonly preserveUnknownFields: boolean;
  /** `x-kubernetes-int-or-string` */
  readonly intOrString: boolean;
  /** `x-kubernetes-embedded-resource` */
  readonly embeddedResource: boolean;
  /** `x-kubernetes-list-type`; absent means `atomic`. */
  readonly listType?: ListType | undefined;
  /** `x-kubernetes-list-map-keys` */
  readonly listMapKeys: readonly string[];
  /** `x-kubernetes-map-type`; absent means `granular`. */
  readonly mapType?: MapType | undefined;
  /** `x-kubernetes-validations`, as written. */
  readonly validations: readonly JsonObject[];
}
