import { dns1123Subdomain, type FieldError, type JsonObject } from "@slipway/objects";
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
import { objectAt, textAt, textsAt } from "./fields.ts";
import { quantityOf, resourceValueErrors } from "./resource-checks.ts";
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
      ...(modes.includes("ReadWriteOncePod") && modes.length > 1 ? [forbidden(field, detail)] : []),
    ];
  },
  inside("selector", labelSelector),
);

function storageErrors(amount: JsonObject, field: string): FieldError[] {
  const { storage } = amount;
  if (storage === undefined || storage === null) return [missing(field)];
  const errors = resourceValueErrors("storage", storage, field);
  if (errors.length > 0 || quantityOf(storage).unscaled > 0n) return errors;
  return [refused(field, storage, "must be greater than zero")];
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
  inside("dataSource", required("name"), required("kind"), sourceGroup),
  inside("dataSourceRef", required("name"), required("kind"), sourceGroup),
);
