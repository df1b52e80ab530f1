import { type FieldError, isJsonObject, type KubernetesObject, objectAt, textAt, textMapAt } from "@slipway/objects";
import { immutable } from "../checks.ts";
import type { KindRules } from "../kind-rules.ts";
import { base64Errors, dataErrors, immutableErrors, secretTypeErrors, textToBase64 } from "./config-data.ts";

const secretErrors = (object: KubernetesObject): FieldError[] => [
  ...dataErrors(object, ["data"], { base64: ["data"], whole: "data" }),
  ...secretTypeErrors(object),
  ...base64Errors(object, "data"),
];

/** Moves `stringData` into `data`, where it replaces entries of the same name. */
function withTexts(object: KubernetesObject): KubernetesObject {
  const { stringData, ...secret } = object;
  if (!isJsonObject(stringData)) return secret as KubernetesObject;
  const texts = Object.entries(textMapAt(stringData)).map(([key, text]) => [key, textToBase64(text)]);
  return { ...secret, data: { ...objectAt(object, "data"), ...Object.fromEntries(texts) } } as KubernetesObject;
}

/** Invalid certificates and keys are stored, with a warning. */
function certificateWarnings(secret: KubernetesObject): string[] {
  if (secret.type !== "kubernetes.io/tls") return [];
  const isPem = (name: string): boolean => atob(textAt(secret, "data", name)).includes("-----BEGIN ");
  const wrong = [
    ["certificate", "tls.crt"],
    ["key", "tls.key"],
  ].find(([, name = ""]) => !isPem(name));
  return wrong === undefined ? [] : [`tls: failed to find any PEM data in ${wrong[0]} input`];
}

export const secretRules: Readonly<Record<string, KindRules>> = {
  "core.v1.Secret": {
    warnings: certificateWarnings,
    accept: withTexts,
    prepareForCreate: withTexts,
    prepareForUpdate: withTexts,
    validate: secretErrors,
    validateUpdate: (object, old) => [
      ...immutable(object, old, "type"),
      ...immutableErrors(object, old, ["data"]),
      ...secretErrors(object),
    ],
  },
};
