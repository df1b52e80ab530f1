import {
  dns1123Subdomain,
  type FieldError,
  jsonEquals,
  type KubernetesObject,
  numberAt,
  objectAt,
  objectsAt,
  qualifiedName,
  textAt,
  textsAt,
  valueAt,
} from "@slipway/objects";
import { goObject } from "../../generic/go/internal-object.ts";
import {
  all,
  type Check,
  duplicates,
  duplicateValue,
  each,
  forbidden,
  immutable,
  immutableStruct,
  inside,
  invalidValue,
  missing,
  named,
  oneOf,
  required,
  unsupported,
  when,
} from "./checks.ts";
import { resourceValueErrors } from "./core/resource-requirements.ts";
import { driverNameErrors, tokenLifetimeErrors } from "./core/volume-sources.ts";
import type { KindRules } from "./kind-rules.ts";
import { labelKeyErrors, labelSelector } from "./label-selector.ts";

const classFields = ["parameters", "provisioner", "reclaimPolicy", "volumeBindingMode"] as const;

const repeatedTopologies: Check = (object) => {
  const seen = new Set<string>();
  return objectsAt(object, "allowedTopologies").flatMap((term, index) => {
    const shown = JSON.stringify(objectsAt(term, "matchLabelExpressions"));
    const isKnown = seen.has(shown) || shown === "[]";
    seen.add(shown);
    return isKnown ? [duplicateValue(`allowedTopologies[${index}].matchLabelExpressions`, "")] : [];
  });
};

const topologyRequirement: Check = all(
  required("values"),
  (value, at) => duplicates(textsAt(value, "values"), (index) => `${at}.values[${index}]`),
  (value, at) => labelKeyErrors(textAt(value, "key"), `${at}.key`),
);

const storageClassFields: Check = all(
  required("provisioner"),
  named("provisioner", (name) => qualifiedName(name.toLowerCase())),
  each("allowedTopologies", each("matchLabelExpressions", topologyRequirement), (term, at) =>
    duplicates(
      objectsAt(term, "matchLabelExpressions").map((each) => textAt(each, "key")),
      (index) => `${at}.matchLabelExpressions[${index}].key`,
    ),
  ),
  repeatedTopologies,
  oneOf("reclaimPolicy", ["Delete", "Retain"]),
  oneOf("volumeBindingMode", ["Immediate", "WaitForFirstConsumer"]),
);

const csiDriverModes = ["Persistent", "Ephemeral"] as const;

const csiDriverSpec: Check = all(
  (spec) =>
    textsAt(spec, "volumeLifecycleModes").flatMap((mode) =>
      (csiDriverModes as readonly string[]).includes(mode)
        ? []
        : [unsupported("spec.volumeLifecycleModes", mode, csiDriverModes)],
    ),
  ({ serviceAccountTokenInSecrets: inSecrets, tokenRequests }, at) => {
    const detail = "serviceAccountTokenInSecrets is set but no tokenRequests are specified";
    return inSecrets === undefined || tokenRequests !== undefined
      ? []
      : [invalidValue(`${at}.serviceAccountTokenInSecrets`, inSecrets, detail)];
  },
  each(
    "tokenRequests",
    when((request) => request.expirationSeconds !== undefined, tokenLifetimeErrors),
  ),
  oneOf("fsGroupPolicy", ["File", "None", "ReadWriteOnceWithFSType"]),
  (spec, at) => {
    const seconds = numberAt(spec, "nodeAllocatableUpdatePeriodSeconds");
    const isFine = seconds === undefined || seconds >= 10;
    const detail = "must be greater than or equal to 10 seconds";
    return isFine ? [] : [invalidValue(`${at}.nodeAllocatableUpdatePeriodSeconds`, seconds, detail)];
  },
);

function storageCapacityErrors(object: KubernetesObject): FieldError[] {
  const [name, capacity] = [textAt(object, "storageClassName"), valueAt(object, "capacity")];
  return [
    ...inside("nodeTopology", labelSelector)(object, ""),
    ...dns1123Subdomain(name).map((detail) => invalidValue("storageClassName", name, detail)),
    ...(capacity === undefined ? [] : resourceValueErrors("storage", capacity, "capacity")),
  ];
}

function csiNodeErrors(node: KubernetesObject): FieldError[] {
  const names = new Set<string>();
  return objectsAt(node, "spec", "drivers").flatMap((driver, index) => {
    const field = `spec.drivers[${index}]`;
    const name = textAt(driver, "name");
    const id = textAt(driver, "nodeID");
    const isRepeated = names.has(name);
    names.add(name);
    return [
      ...driverNameErrors(name, `${field}.name`),
      ...(id === "" ? [missing(`${field}.nodeID`)] : []),
      ...textsAt(driver, "topologyKeys").flatMap((key) => [
        ...(key === "" ? [missing(field)] : []),
        ...qualifiedName(key).map((detail) => invalidValue(field, key, detail)),
      ]),
      ...(isRepeated ? [duplicateValue(`${field}.name`, name)] : []),
    ];
  });
}

const attachmentSpec: Check = all(
  (spec, at) => driverNameErrors(textAt(spec, "attacher"), `${at}.attacher`),
  (spec, at) => {
    const isNamed = textAt(spec, "source", "persistentVolumeName") !== "";
    const isInline = valueAt(spec, "source", "inlineVolumeSpec") !== undefined;
    const isGiven = isNamed || isInline;
    const detail = "must specify exactly one of inlineVolumeSpec and persistentVolumeName";
    if (isNamed && isInline) return [forbidden(`${at}.source`, detail)];
    return isGiven ? [] : [missing(`${at}.source`, detail)];
  },
  (spec, at) => {
    const name = textAt(spec, "nodeName");
    return dns1123Subdomain(name).map((detail) => invalidValue(`${at}.nodeName`, name, detail));
  },
  inside("source", named("persistentVolumeName", dns1123Subdomain)),
);

/** Drivers can be added and removed, but `allocatable` is the only mutable field of an existing one. */
function csiNodeChangeErrors(node: KubernetesObject, old: KubernetesObject): FieldError[] {
  const before = new Map(objectsAt(old, "spec", "drivers").map((driver) => [driver.name, driver]));
  const changed = objectsAt(node, "spec", "drivers").filter(
    (driver) => !jsonEquals(driver, { ...(before.get(driver.name) ?? driver), allocatable: driver.allocatable }),
  );
  return [
    ...csiNodeErrors(node),
    ...changed.map((driver) =>
      invalidValue("spec.drivers", goObject(driver, "storage.CSINodeDriver"), "field is immutable"),
    ),
  ];
}

const attributesClass: Check = all(
  required("driverName"),
  named("driverName", (name) => qualifiedName(name.toLowerCase())),
  required("parameters", "must contain at least one key/value pair"),
);

export const storageRules: Readonly<Record<string, KindRules>> = {
  "storage.v1.CSIDriver": {
    validate: ({ spec }) => csiDriverSpec(objectAt(spec), "spec"),
    validateUpdate: (object, old) => [
      ...csiDriverSpec(objectAt(object, "spec"), "spec"),
      ...immutable(object, old, "spec", "attachRequired").map((found) => ({
        ...found,
        field: "spec.attachedRequired",
      })),
      ...immutable(object, old, "spec", "volumeLifecycleModes"),
    ],
  },
  "storage.v1.CSINode": { validate: csiNodeErrors, validateUpdate: csiNodeChangeErrors },
  "storage.v1.CSIStorageCapacity": {
    validate: storageCapacityErrors,
    validateUpdate: (object, old) => [
      ...storageCapacityErrors(object),
      ...immutable(object, old, "nodeTopology"),
      ...immutable(object, old, "storageClassName"),
    ],
  },
  "storage.v1.StorageClass": {
    validate: (object) => storageClassFields(object, ""),
    validateUpdate: (object, old) => [
      ...storageClassFields(object, ""),
      ...classFields.flatMap((name) => immutable(object, old, name)),
    ],
  },
  "storage.v1.VolumeAttachment": {
    validate: ({ spec }) => attachmentSpec(objectAt(spec), "spec"),
    validateUpdate: (object, old) => [
      ...attachmentSpec(objectAt(object, "spec"), "spec"),
      ...immutableStruct("storage.VolumeAttachmentSpec", object, old, "spec"),
    ],
  },
  "storage.v1.VolumeAttributesClass": {
    validate: (object) => attributesClass(object, ""),
    validateUpdate: (object, old) => [
      ...["driverName", "parameters"]
        .filter((name) => !jsonEquals(object[name], old[name]))
        .map((name) => forbidden(name, `updates to ${name} are forbidden.`)),
      ...attributesClass(object, ""),
    ],
  },
};
