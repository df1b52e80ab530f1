import {
  dns1035Label,
  dns1123Subdomain,
  type FieldError,
  type KubernetesObject,
  numberAt,
  objectAt,
  textAt,
  valueAt,
  withValueAt,
} from "@slipway/objects";
import { pathSegmentProblems } from "../../generic/registry/metadata.ts";
import { invalidValue, missing, named, required, struct } from "./checks.ts";
import type { KindRules } from "./kind-rules.ts";
import { portNumber } from "./names.ts";

function apiServiceErrors(service: KubernetesObject): FieldError[] {
  const spec = objectAt(service, "spec");
  const [group, version] = [textAt(spec, "group"), textAt(spec, "version")];
  const expected = `${version}.${group}`;
  const nameRule = (name: string): string[] =>
    name === expected ? [] : [`must be \`spec.version+"."+spec.group\`: "${expected}"`];
  const errors = ["generateName", "name"].flatMap((field) =>
    named(field, nameRule)(objectAt(service, "metadata"), "metadata"),
  );
  if (group === "" && version !== "v1") {
    errors.push(missing("spec.group", "only v1 may have an empty group and it better be legacy kube"));
  }
  errors.push(...named("group", dns1123Subdomain)(spec, "spec"));
  errors.push(...dns1035Label(version).map((detail) => invalidValue("spec.version", version, detail)));
  const priority = numberAt(spec, "groupPriorityMinimum") ?? 0;
  const order = numberAt(spec, "versionPriority") ?? 0;
  if (priority <= 0 || priority > 20_000) {
    errors.push(invalidValue("spec.groupPriorityMinimum", priority, "must be positive and less than 20000"));
  }
  if (order <= 0 || order > 1_000)
    errors.push(invalidValue("spec.versionPriority", order, "must be positive and less than 1000"));
  const field = "spec.insecureSkipTLSVerify";
  if (valueAt(spec, "service") === undefined) {
    if (textAt(spec, "caBundle") !== "")
      errors.push(
        invalidValue(
          "spec.caBundle",
          `${atob(textAt(spec, "caBundle")).length} bytes`,
          "local APIServices may not have a caBundle",
        ),
      );
    if (spec.insecureSkipTLSVerify === true)
      errors.push(invalidValue(field, true, "local APIServices may not have insecureSkipTLSVerify"));
    return errors;
  }
  const isContradiction = spec.insecureSkipTLSVerify === true && textAt(spec, "caBundle") !== "";
  errors.push(...struct("service", required("namespace"), required("name"))(spec, "spec"));
  const port = numberAt(spec, "service", "port") ?? 443;
  errors.push(
    ...portNumber(port).map((detail) => invalidValue("spec.service.port", port, `port is not valid: ${detail}`)),
  );
  return isContradiction ? [...errors, invalidValue(field, true, "may not be true if caBundle is present")] : errors;
}

/** Groups that this server serves are available. For the others, a controller sets the condition. */
function newApiService(service: KubernetesObject): KubernetesObject {
  const local = {
    type: "Available",
    status: "True",
    lastTransitionTime: service.metadata.creationTimestamp,
    reason: "Local",
    message: "Local APIServices are always available",
  };
  const isLocal = valueAt(service, "spec", "service") === undefined;
  return withValueAt(service, ["status"], isLocal ? { conditions: [local] } : {}) as KubernetesObject;
}

export const apiregistrationRules: Readonly<Record<string, KindRules>> = {
  "apiregistration.v1.APIService": {
    name: pathSegmentProblems,
    prepareForCreate: newApiService,
    validate: apiServiceErrors,
  },
};
