import {
  compareQuantities,
  dns1123Subdomain,
  type FieldError,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  jsonEquals,
  type KubernetesObject,
  numberAt,
  objectAt,
  objectsAt,
  qualifiedName,
  textAt,
  textsAt,
  valueAt,
  withValueAt,
} from "@slipway/objects";
import { goObject } from "../../generic/go/internal-object.ts";
import { semanticEquals } from "../../generic/go/semantic-equals.ts";
import { unifiedDiff } from "../../generic/go/unified-diff.ts";
import {
  all,
  type Check,
  duplicates,
  each,
  fixed,
  fixedStruct,
  forbidden,
  inside,
  missing,
  named,
  oneOf,
  refused,
  repeated,
  required,
  unsupported,
  when,
} from "./checks.ts";
import { claimSpec, modesAndSelector, storageClassOf, volumeModes } from "./claim-checks.ts";
import type { KindRules } from "./kind-rules.ts";
import { quantityOf, resourceValueErrors, toNumber } from "./resource-checks.ts";
import { labelKeyErrors, labelSelector, nodeSelector } from "./selector-checks.ts";
import { driverNameErrors, persistentSource, persistentSourceNames, tokenLifetimeErrors } from "./volume-checks.ts";

/** PersistentVolumes, PersistentVolumeClaims and the kinds of storage.k8s.io. */

const onlyBound =
  "spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims";

const requestedSize = ["resources", "requests", "storage"];

/** The paths in the spec of a claim that this update may change. */
function mutableClaimFields(claim: KubernetesObject, old: KubernetesObject): string[][] {
  const oldClass = storageClassOf(old);
  const setsClass =
    valueAt(old, "spec", "storageClassName") === undefined &&
    (oldClass === undefined || oldClass === storageClassOf(claim));
  return [
    ...(textAt(old, "spec", "volumeName") === "" ? [["volumeName"]] : []),
    ...(setsClass ? [["storageClassName"]] : []),
    ...(textAt(claim, "status", "phase") === "Bound" ? [requestedSize, ["volumeAttributesClassName"]] : []),
  ];
}

/** A request may shrink to recover from a failed expansion, as long as it stays above the actual capacity. */
function shrinkErrors(claim: KubernetesObject, old: KubernetesObject): FieldError[] {
  const size = quantityOf(valueAt(claim, "spec", ...requestedSize));
  const shrinks = compareQuantities(size, quantityOf(valueAt(old, "spec", ...requestedSize))) < 0;
  if (!shrinks || compareQuantities(size, quantityOf(valueAt(old, "status", "capacity", "storage"))) > 0) return [];
  return [forbidden("spec.resources.requests.storage", "field can not be less than status.capacity")];
}

function fixedVolumeMode(object: KubernetesObject, old: KubernetesObject): FieldError[] {
  return fixed(object, old, "spec", "volumeMode").map((found) => ({ ...found, field: "volumeMode" }));
}

function claimChangeErrors(claim: KubernetesObject, old: KubernetesObject): FieldError[] {
  const oldSpec = objectAt(old, "spec");
  let spec = objectAt(claim, "spec");
  for (const path of mutableClaimFields(claim, old)) spec = withValueAt(spec, path, valueAt(oldSpec, ...path));
  const errors = [...shrinkErrors(claim, old), ...fixedVolumeMode(claim, old)];
  if (semanticEquals(spec, oldSpec, "core.v1.PersistentVolumeClaimSpec")) return errors;
  const diff = unifiedDiff(goObject(oldSpec, claimType), goObject(spec, claimType));
  return [forbidden("spec", `${onlyBound}\n${diff}`), ...errors];
}

const claimType = "core.PersistentVolumeClaimSpec";

/** Copies `dataSource` to `dataSourceRef` and back. */
function withDataSource(claim: KubernetesObject, old?: KubernetesObject): KubernetesObject {
  const [source, reference] = [valueAt(claim, "spec", "dataSource"), valueAt(claim, "spec", "dataSourceRef")];
  if (source !== undefined && reference === undefined) {
    const group = textAt(source, "apiGroup");
    const isKnown =
      (group === "" && textAt(source, "kind") === "PersistentVolumeClaim") ||
      (group === "snapshot.storage.k8s.io" && textAt(source, "kind") === "VolumeSnapshot");
    // `dataSource` allows these two kinds only. Others are dropped.
    if (!isKnown && valueAt(old, "spec", "dataSource") === undefined) {
      return withValueAt(claim, ["spec", "dataSource"], undefined) as KubernetesObject;
    }
    return withValueAt(claim, ["spec", "dataSourceRef"], source) as KubernetesObject;
  }
  const isLocal = isJsonObject(reference) && textAt(reference, "namespace") === "";
  if (source !== undefined || !isLocal) return claim;
  return withValueAt(claim, ["spec", "dataSource"], { apiGroup: null, ...reference }) as KubernetesObject;
}

const persistentVolumeClaim: KindRules = {
  create: (claim) => withDataSource(withValueAt(claim, ["status"], { phase: "Pending" }) as KubernetesObject),
  update: withDataSource,
  check: (claim) => [...claimSpec(objectAt(claim, "spec"), "spec")],
  checkUpdate: (claim, old) => [...claimSpec(objectAt(claim, "spec"), "spec"), ...claimChangeErrors(claim, old)],
};

function volumeErrors(volume: KubernetesObject): FieldError[] {
  const spec = objectAt(volume, "spec");
  const capacity = objectAt(spec, "capacity");
  const source = persistentSourceNames.find((name) => valueAt(spec, name) !== undefined);
  const affinity = valueAt(spec, "nodeAffinity");
  const hasModes = textsAt(spec, "accessModes").length > 0;
  const errors = hasModes ? [...modesAndSelector(spec, "spec")] : [missing("spec.accessModes")];
  const amounts = Object.keys(capacity);
  if (amounts.length === 0) errors.push(missing("spec.capacity"));
  if (amounts.length !== 1 || capacity.storage === undefined) {
    errors.push(unsupported("spec.capacity", amounts.length === 0 ? null : capacity, ["storage"]));
  }
  for (const [name, value = null] of Object.entries(capacity)) {
    const field = `spec.capacity[${name}]`;
    const amount = quantityOf(value);
    if (amount.unscaled < 0n)
      errors.push(refused(field, Math.floor(toNumber(amount)), "must be a valid resource quantity"));
    if (amount.unscaled <= 0n) errors.push(refused(field, value, "must be greater than zero"));
  }
  errors.push(...oneOf("persistentVolumeReclaimPolicy", ["Delete", "Recycle", "Retain"])(spec, "spec"));
  errors.push(
    ...inside(
      "nodeAffinity",
      required("required", "must specify required node constraints"),
      inside("required", nodeSelector),
    )(spec, "spec"),
  );
  for (const error of persistentSource(spec, "spec")) errors.push(error);
  if (source === "local" && affinity === undefined) {
    errors.push(missing("spec.nodeAffinity", "Local volume requires node affinity"));
  }
  const recyclesRoot = textAt(spec, "hostPath", "path") === "/" && spec.persistentVolumeReclaimPolicy === "Recycle";
  const detail = "may not be 'recycle' for a hostPath mount of '/'";
  if (recyclesRoot) errors.push(forbidden("spec.persistentVolumeReclaimPolicy", detail));
  return [
    ...errors,
    ...named("storageClassName", dns1123Subdomain)(spec, "spec"),
    ...oneOf("volumeMode", volumeModes)(spec, "spec"),
    ...named("volumeAttributesClassName", dns1123Subdomain)(spec, "spec"),
    ...(spec.volumeAttributesClassName === undefined
      ? []
      : all(
          required("volumeAttributesClassName", "an empty string is disallowed"),
          required("csi", "has to be specified when using volumeAttributesClassName"),
        )(spec, "spec")),
  ];
}

const gaLabels: ReadonlyMap<unknown, string> = new Map([
  ["beta.kubernetes.io/arch", "kubernetes.io/arch"],
  ["beta.kubernetes.io/instance-type", "node.kubernetes.io/instance-type"],
  ["beta.kubernetes.io/os", "kubernetes.io/os"],
  ["failure-domain.beta.kubernetes.io/region", "topology.kubernetes.io/region"],
  ["failure-domain.beta.kubernetes.io/zone", "topology.kubernetes.io/zone"],
]);

/** Whether two node affinities are equal, except for keys that changed from a beta label to its GA name. */
function isSameAffinity(next: JsonValue | undefined, old: JsonValue | undefined, field = ""): boolean {
  if (typeof next !== "object" || typeof old !== "object")
    return next === old || (field === "key" && next === (gaLabels.get(old) ?? old));
  const [now, before] = [new Map(Object.entries(next ?? {})), Object.entries(old ?? {})];
  return now.size === before.length && before.every(([name, value]) => isSameAffinity(now.get(name), value, name));
}

function volumeChangeErrors(volume: KubernetesObject, old: KubernetesObject): FieldError[] {
  const sourceOf = (object: KubernetesObject): JsonObject =>
    Object.fromEntries(
      Object.entries(objectAt(object, "spec")).filter(([name]) => persistentSourceNames.includes(name)),
    );
  // The secret for expansion may be added later.
  const secret = ["csi", "controllerExpandSecretRef"];
  const [sent, before] = [sourceOf(volume), sourceOf(old)];
  const mayAddSecret = sent.csi !== undefined && before.csi !== undefined && valueAt(before, ...secret) === undefined;
  const source = mayAddSecret ? withValueAt(sent, secret, undefined) : sent;
  const errors = volumeErrors(volume);
  if (!jsonEquals(source, before)) {
    const type = "core.PersistentVolumeSource";
    const diff = unifiedDiff(goObject(before, type), goObject(source, type));
    const detail = `spec.persistentvolumesource is immutable after creation\n${diff}`;
    errors.push(forbidden("spec.persistentvolumesource", detail));
  }
  const [affinity, oldAffinity] = [volume, old].map((each) => valueAt(each, "spec", "nodeAffinity"));
  const hasMoved = oldAffinity !== undefined && !isSameAffinity(affinity, oldAffinity);
  const moved = hasMoved ? fixedStruct("core.VolumeNodeAffinity", volume, old, "spec", "nodeAffinity") : [];
  const detail = "field is immutable, except for updating from beta label to GA";
  return [
    ...errors,
    ...fixedVolumeMode(volume, old),
    ...moved.map((found) => ({ ...found, field: "nodeAffinity", detail })),
  ];
}

const classFields = ["parameters", "provisioner", "reclaimPolicy", "volumeBindingMode"] as const;

const repeatedTopologies: Check = (object) => {
  const seen = new Set<string>();
  return objectsAt(object, "allowedTopologies").flatMap((term, index) => {
    const shown = JSON.stringify(objectsAt(term, "matchLabelExpressions"));
    const isKnown = seen.has(shown) || shown === "[]";
    seen.add(shown);
    return isKnown ? [repeated(`allowedTopologies[${index}].matchLabelExpressions`, "")] : [];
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
      : [refused(`${at}.serviceAccountTokenInSecrets`, inSecrets, detail)];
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
    return isFine ? [] : [refused(`${at}.nodeAllocatableUpdatePeriodSeconds`, seconds, detail)];
  },
);

function storageCapacityErrors(object: KubernetesObject): FieldError[] {
  const [name, capacity] = [textAt(object, "storageClassName"), valueAt(object, "capacity")];
  return [
    ...inside("nodeTopology", labelSelector)(object, ""),
    ...dns1123Subdomain(name).map((detail) => refused("storageClassName", name, detail)),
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
        ...qualifiedName(key).map((detail) => refused(field, key, detail)),
      ]),
      ...(isRepeated ? [repeated(`${field}.name`, name)] : []),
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
    return dns1123Subdomain(name).map((detail) => refused(`${at}.nodeName`, name, detail));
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
      refused("spec.drivers", goObject(driver, "storage.CSINodeDriver"), "field is immutable"),
    ),
  ];
}

const attributesClass: Check = all(
  required("driverName"),
  named("driverName", (name) => qualifiedName(name.toLowerCase())),
  required("parameters", "must contain at least one key/value pair"),
);

export const storageRules: Readonly<Record<string, KindRules>> = {
  "core.v1.PersistentVolume": {
    create: (volume) => {
      const status = { phase: "Pending", lastPhaseTransitionTime: volume.metadata.creationTimestamp };
      return withValueAt(volume, ["status"], status) as KubernetesObject;
    },
    updateStatus: (volume, old, now) => {
      const isSame = textAt(volume, "status", "phase") === textAt(old, "status", "phase");
      const time = valueAt(volume, "status", "lastPhaseTransitionTime");
      const isGiven = time !== valueAt(old, "status", "lastPhaseTransitionTime");
      if (isSame || isGiven) return volume;
      return withValueAt(volume, ["status", "lastPhaseTransitionTime"], now) as KubernetesObject;
    },
    check: volumeErrors,
    // Kubernetes validates a changed volume twice.
    checkUpdate: (volume, old) => [...volumeErrors(volume), ...volumeChangeErrors(volume, old)],
  },
  "core.v1.PersistentVolumeClaim": persistentVolumeClaim,
  "storage.v1.CSIDriver": {
    check: ({ spec }) => csiDriverSpec(objectAt(spec), "spec"),
    checkUpdate: (object, old) => [
      ...csiDriverSpec(objectAt(object, "spec"), "spec"),
      ...fixed(object, old, "spec", "attachRequired").map((found) => ({ ...found, field: "spec.attachedRequired" })),
      ...fixed(object, old, "spec", "volumeLifecycleModes"),
    ],
  },
  "storage.v1.CSINode": { check: csiNodeErrors, checkUpdate: csiNodeChangeErrors },
  "storage.v1.CSIStorageCapacity": {
    check: storageCapacityErrors,
    checkUpdate: (object, old) => [
      ...storageCapacityErrors(object),
      ...fixed(object, old, "nodeTopology"),
      ...fixed(object, old, "storageClassName"),
    ],
  },
  "storage.v1.StorageClass": {
    check: (object) => storageClassFields(object, ""),
    checkUpdate: (object, old) => [
      ...storageClassFields(object, ""),
      ...classFields.flatMap((name) => fixed(object, old, name)),
    ],
  },
  "storage.v1.VolumeAttachment": {
    check: ({ spec }) => attachmentSpec(objectAt(spec), "spec"),
    checkUpdate: (object, old) => [
      ...attachmentSpec(objectAt(object, "spec"), "spec"),
      ...fixedStruct("storage.VolumeAttachmentSpec", object, old, "spec"),
    ],
  },
  "storage.v1.VolumeAttributesClass": {
    check: (object) => attributesClass(object, ""),
    checkUpdate: (object, old) => [
      ...["driverName", "parameters"]
        .filter((name) => !jsonEquals(object[name], old[name]))
        .map((name) => forbidden(name, `updates to ${name} are forbidden.`)),
      ...attributesClass(object, ""),
    ],
  },
};
