import {
  type FieldError,
  type JsonObject,
  jsonEquals,
  type KubernetesObject,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
  withValueAt,
} from "@slipway/objects";
import { forbidden as forbiddenField } from "../validation/checks.ts";
import { podOnlyErrors, podSpecErrors } from "../validation/core/pod-spec.ts";

/** Takes the resources from `pod` and everything else from `old`. */
export function onlyResources(pod: KubernetesObject, old: KubernetesObject): KubernetesObject {
  let spec = objectAt(old, "spec");
  for (const list of ["containers", "initContainers"]) {
    const [containers, before] = [objectsAt(pod, "spec", list), objectsAt(spec, list)];
    if (containers.length !== before.length) return pod;
    if (before.length === 0) continue;
    const sized = before.map((container) => {
      const given = containers.find(({ name }) => name === container.name);
      return given === undefined
        ? container
        : { ...container, resources: given.resources, resizePolicy: given.resizePolicy };
    });
    spec = withValueAt(spec, [list], sized as JsonObject[]);
  }
  spec = withValueAt(spec, ["resources"], valueAt(pod, "spec", "resources"));
  return { ...pod, spec, status: old.status };
}

/** @see Kubernetes, ValidatePodResize in pkg/apis/core/validation */
export function resizeErrors(
  pod: KubernetesObject,
  old: KubernetesObject,
  quality: (spec: JsonObject) => string,
): FieldError[] {
  const spec = objectAt(pod, "spec");
  const errors = [...podSpecErrors(spec, "spec", { isPod: true }), ...podOnlyErrors(spec)];
  if (quality(spec) !== quality(objectAt(old, "spec"))) {
    errors.push({
      type: "FieldValueInvalid",
      field: "spec",
      value: textAt(pod, "status", "qosClass"),
      detail: "Pod QOS Class may not change as a result of resizing",
    });
  }
  const without = (of: JsonObject): JsonObject => {
    let next = of;
    for (const list of ["containers", "initContainers"]) {
      const sized = objectsAt(of, list).map(({ resources: _, ...container }) => container);
      if (sized.length > 0) next = withValueAt(next, [list], sized as JsonObject[]);
    }
    return withValueAt(next, ["resources"], undefined);
  };
  const isSame = jsonEquals(without(spec), without(objectAt(old, "spec")));
  return isSame ? errors : [...errors, forbiddenField("spec", "only cpu and memory resources are mutable")];
}
