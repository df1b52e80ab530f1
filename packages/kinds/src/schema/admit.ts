import { readRules } from "@slipway/cel";
import { formatFieldError, type JsonObject } from "@slipway/objects";
import { applyDefaults, dropNulls, parseStructuralSchema, prune, validate } from "@slipway/objects/schema";

export interface Admitted {
  readonly value: JsonObject;
  readonly problems: readonly string[];
}

/** Defaults and validates `object` as an API server does for kubectl, which makes unknown fields an error. */
export function admit(object: JsonObject, objectSchema: JsonObject): Admitted {
  const { schema, problems } = parseStructuralSchema(objectSchema, { rules: "lenient" });
  if (schema === undefined) return { value: object, problems };
  const pruned = prune(object, schema);
  const value = applyDefaults(dropNulls(pruned.value, schema), schema) as JsonObject;
  const invalid = validate(value, schema, "");
  const errors = invalid.length > 0 ? invalid : (readRules(schema)?.check(value).errors ?? []);
  return {
    value,
    problems: [...pruned.unknown.map((path) => `${path}: unknown field`), ...errors.map(formatFieldError)],
  };
}

/** Like {@link admit} for the value of one field, whose `name` then begins the path in each problem. */
export function admitMember(name: string, value: JsonObject, schema: JsonObject): Admitted {
  const admitted = admit({ [name]: value }, { type: "object", properties: { [name]: schema } });
  return { value: admitted.value[name] as JsonObject, problems: admitted.problems };
}
