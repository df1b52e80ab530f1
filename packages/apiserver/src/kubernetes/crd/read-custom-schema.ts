import type { FieldError, JsonObject, JsonValue, KubernetesObject } from "@slipway/objects";
import { parseStructuralSchema, prune } from "@slipway/objects/schema";
import { customRules } from "./rules.ts";

/** The rules for custom kinds do not depend on the user. */
const nobody = { name: "", groups: [] };

/**
 * Builds a validator from a CustomResourceDefinition's `openAPIV3Schema`. It finds the unknown fields and invalid
 * values that kube-apiserver would reject on create. `x-kubernetes-validations` rules run only if there are no other
 * errors. Metadata is not checked.
 *
 * Given `old`, the stored object that an update replaces, the rules that use `oldSelf` run too.
 *
 * An unparsable schema accepts everything; the definition is validated separately.
 */
export function readCustomSchema(
  raw: JsonValue,
): (
  object: JsonObject,
  old?: JsonObject,
) => { readonly unknown: readonly string[]; readonly errors: readonly FieldError[] } {
  const { schema } = parseStructuralSchema(raw, { rules: "lenient" });
  if (schema === undefined) return () => ({ unknown: [], errors: [] });
  const rules = customRules({ schema, statusSubresource: true });
  return (object, old) => {
    const sent = rules.prepareForCreate(object as KubernetesObject, nobody);
    const { value, unknown } = prune(sent, schema, { isResourceRoot: true });
    const filled = rules.applyDefaults(value as KubernetesObject);
    const errors = rules.validate(filled);
    const before = old && rules.applyDefaults(rules.prepareForCreate(old as KubernetesObject, nobody));
    return { unknown, errors: errors.length > 0 ? errors : (rules.expressions?.check(filled, before).errors ?? []) };
  };
}
