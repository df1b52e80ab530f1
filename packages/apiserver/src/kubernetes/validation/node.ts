import {
  dns1123Label,
  type FieldError,
  type KubernetesObject,
  objectAt,
  textMapAt,
  validateLabels,
} from "@slipway/objects";
import { each, immutable, inside, namedRequired } from "./checks.ts";
import { toleration } from "./core/pod-scheduling.ts";
import { requirementErrors } from "./core/resource-requirements.ts";
import type { KindRules } from "./kind-rules.ts";

function runtimeErrors(object: KubernetesObject): FieldError[] {
  const limits = objectAt(object, "overhead", "podFixed");
  return [
    ...namedRequired("handler", dns1123Label)(object, ""),
    ...requirementErrors({ limits }, "overhead", new Set()),
    ...validateLabels(textMapAt(object, "scheduling", "nodeSelector"), "scheduling.nodeSelector"),
    ...inside("scheduling", each("tolerations", toleration))(object, ""),
  ];
}

export const runtimeClassRules: Readonly<Record<string, KindRules>> = {
  "node.v1.RuntimeClass": {
    validate: runtimeErrors,
    validateUpdate: (object, old) => [...runtimeErrors(object), ...immutable(object, old, "handler")],
  },
};
