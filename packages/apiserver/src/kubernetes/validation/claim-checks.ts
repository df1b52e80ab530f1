import {
  dns1123Subdomain,
  type FieldError,
  type JsonObject,
  type KubernetesObject,
  objectAt,
  textAt,
  textsAt,
  valueAt,
} from "@slipway/objects";
import {
  all,
  below,
  type Check,
  forbidden,
  inside,
  missing,
  named,
  oneOf,
  refused,
  required,
  unsupported,
} from "./checks.ts";
import { quantityOf } from "./resource-checks.ts";
import { labelSelector } from "./selector-checks.ts";

/** Validates the spec of a PersistentVolumeClaim, also in templates of StatefulSets and volumes. */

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
  return quantityOf(storage).unscaled > 0n ? [] : [refused(field, storage, "must be greater than zero")];
}

function sourceGroup(source: JsonObject, at: string): FieldError[] {
  const isForeign = textAt(source, "apiGroup") === "" && textAt(source, "kind") !== "PersistentVolumeClaim";
  const detail = "must be 'PersistentVolumeClaim' when referencing the default apiGroup";
  return isForeign ? [refused(at, textAt(source, "kind"), detail)] : [];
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
    return dataSource && dataSourceRef && differs ? [refused(at, {}, "must match dataSourceRef")] : [];
  },
);

export function storageClassOf(claim: KubernetesObject): string | undefined {
  const name = valueAt(claim, "spec", "storageClassName");
  return typeof name === "string" ? name : claim.metadata.annotations?.["volume.beta.kubernetes.io/storage-class"];
}
