import {
  compareQuantities,
  dns1123Subdomain,
  type FieldError,
  isJsonObject,
  type JsonObject,
  type KubernetesObject,
  objectAt,
  textAt,
  textsAt,
  valueAt,
  withValueAt,
} from "@slipway/objects";
import { goObject } from "../../../generic/go/internal-object.ts";
import { semanticEquals } from "../../../generic/go/semantic-equals.ts";
import { unifiedDiff } from "../../../generic/go/unified-diff.ts";
import {
  all,
  below,
  type Check,
  forbidden,
  immutable,
  inside,
  invalidValue,
  missing,
  named,
  oneOf,
  required,
  unsupported,
} from "../checks.ts";
import type { KindRules } from "../kind-rules.ts";
import { labelSelector } from "../label-selector.ts";
import { quantityOf } from "./resource-requirements.ts";

const accessModes = ["ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod"] as const;

export const volumeModes = ["Block", "Filesystem"] as const;

export const modesAndSelector: Check = all(
  (spec, at) => {
    const modes = textsAt(spec, "accessModes");
    const field = below(at, "accessModes");
    if (modes.length === 0) return [missing(field, "at least 1 access mode is required")];
    const detail = "may not use ReadWriteOncePod with other access modes";
    return [
      ...modes
        .filter((mode) => !(accessModes as readonly string[]).includes(mode))
        .map((mode) => unsupported(field, mode, accessModes)),
      ...(modes.includes("ReadWriteOncePod") && accessModes.filter((mode) => modes.includes(mode)).length > 1
        ? [forbidden(field, detail)]
        : []),
    ];
  },
  inside("selector", labelSelector),
);

function storageErrors(amount: JsonObject, field: string): FieldError[] {
  const { storage } = amount;
  if (storage === undefined || storage === null) return [missing(field)];
  return quantityOf(storage).unscaled > 0n ? [] : [invalidValue(field, storage, "must be greater than zero")];
}

function sourceGroup(source: JsonObject, at: string): FieldError[] {
  const isForeign = textAt(source, "apiGroup") === "" && textAt(source, "kind") !== "PersistentVolumeClaim";
  const detail = "must be 'PersistentVolumeClaim' when referencing the default apiGroup";
  return isForeign ? [invalidValue(at, textAt(source, "kind"), detail)] : [];
}

/** @see Kubernetes, ValidatePersistentVolumeClaimSpec in pkg/apis/core/validation */
export const claimSpec: Check = all(
  modesAndSelector,
  (spec, at) => storageErrors(objectAt(spec, "resources", "requests"), `${at}.resources[storage]`),
  named("storageClassName", dns1123Subdomain),
  oneOf("volumeMode", volumeModes),
  named("volumeAttributesClassName", dns1123Subdomain),
  inside("dataSource", required("name"), required("kind"), sourceGroup, named("apiGroup", dns1123Subdomain)),
  inside("dataSourceRef", required("name"), required("kind"), sourceGroup, named("apiGroup", dns1123Subdomain)),
  ({ dataSource, dataSourceRef }, at) => {
    const differs = ["apiGroup", "kind", "name"].some(
      (name) => valueAt(dataSource, name) !== valueAt(dataSourceRef, name),
    );
    return dataSource && dataSourceRef && differs ? [invalidValue(at, {}, "must match dataSourceRef")] : [];
  },
);

export function storageClassOf(claim: KubernetesObject): string | undefined {
  const name = valueAt(claim, "spec", "storageClassName");
  return typeof name === "string" ? name : claim.metadata.annotations?.["volume.beta.kubernetes.io/storage-class"];
}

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

export function fixedVolumeMode(object: KubernetesObject, old: KubernetesObject): FieldError[] {
  return immutable(object, old, "spec", "volumeMode").map((found) => ({ ...found, field: "volumeMode" }));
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
  prepareForCreate: (claim) => withDataSource(withValueAt(claim, ["status"], { phase: "Pending" }) as KubernetesObject),
  prepareForUpdate: withDataSource,
  validate: (claim) => [...claimSpec(objectAt(claim, "spec"), "spec")],
  validateUpdate: (claim, old) => [...claimSpec(objectAt(claim, "spec"), "spec"), ...claimChangeErrors(claim, old)],
};

export const persistentVolumeClaimRules: Readonly<Record<string, KindRules>> = {
  "core.v1.PersistentVolumeClaim": persistentVolumeClaim,
};
