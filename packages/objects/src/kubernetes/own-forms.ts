import type { JsonObject } from "../json/json.ts";

interface OwnForm {
  readonly openApiName: string;
  readonly openApiSchema: JsonObject;
}

/** Types with custom JSON marshalling in Go, keyed by `TypeField.type`. */
export const ownForms: Readonly<Record<string, OwnForm>> = {
  Time: {
    openApiName: "io.k8s.apimachinery.pkg.apis.meta.v1.Time",
    openApiSchema: { format: "date-time", type: "string" },
  },
  MicroTime: {
    openApiName: "io.k8s.apimachinery.pkg.apis.meta.v1.MicroTime",
    openApiSchema: { format: "date-time", type: "string" },
  },
  FieldsV1: { openApiName: "io.k8s.apimachinery.pkg.apis.meta.v1.FieldsV1", openApiSchema: { type: "object" } },
  Quantity: {
    openApiName: "io.k8s.apimachinery.pkg.api.resource.Quantity",
    openApiSchema: { oneOf: [{ type: "string" }, { type: "number" }] },
  },
  IntOrString: {
    openApiName: "io.k8s.apimachinery.pkg.util.intstr.IntOrString",
    openApiSchema: { format: "int-or-string", oneOf: [{ type: "integer" }, { type: "string" }] },
  },
  RawExtension: { openApiName: "io.k8s.apimachinery.pkg.runtime.RawExtension", openApiSchema: { type: "object" } },
  ...Object.fromEntries(
    ["JSON", "JSONSchemaPropsOrArray", "JSONSchemaPropsOrBool", "JSONSchemaPropsOrStringArray"].map((name) => [
      name,
      { openApiName: `io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.${name}`, openApiSchema: {} },
    ]),
  ),
};
