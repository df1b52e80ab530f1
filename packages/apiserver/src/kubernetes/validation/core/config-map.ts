import type { FieldError, KubernetesObject } from "@slipway/objects";
import type { KindRules } from "../kind-rules.ts";
import { base64Errors, dataErrors, immutableErrors } from "./config-data.ts";

const configMapErrors = (object: KubernetesObject): FieldError[] => [
  ...dataErrors(object, ["data", "binaryData"], { base64: ["binaryData"], whole: "[]" }),
  ...base64Errors(object, "binaryData"),
];

export const configMapRules: Readonly<Record<string, KindRules>> = {
  "core.v1.ConfigMap": {
    validate: configMapErrors,
    validateUpdate: (object, old) => [
      ...immutableErrors(object, old, ["data", "binaryData"]),
      ...configMapErrors(object),
    ],
  },
};
