import {
  dns1123Subdomain,
  type FieldError,
  type JsonObject,
  type JsonValue,
  jsonEquals,
  type KubernetesObject,
  objectAt,
  textAt,
  textsAt,
  valueAt,
  withValueAt,
} from "@slipway/objects";
import { goObject } from "../../../generic/go/internal-object.ts";
import { unifiedDiff } from "../../../generic/go/unified-diff.ts";
import {
  all,
  forbidden,
  immutableStruct,
  inside,
  invalidValue,
  missing,
  named,
  oneOf,
  required,
  unsupported,
} from "../checks.ts";
import type { KindRules } from "../kind-rules.ts";
import { fixedVolumeMode, modesAndSelector, volumeModes } from "./persistent-volume-claim.ts";
import { nodeSelector } from "./pod-scheduling.ts";
import { quantityOf, toNumber } from "./resource-requirements.ts";
import { persistentSource, persistentSourceNames } from "./volume-sources.ts";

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
      errors.push(invalidValue(field, Math.floor(toNumber(amount)), "must be a valid resource quantity"));
    if (amount.unscaled <= 0n) errors.push(invalidValue(field, value, "must be greater than zero"));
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
  const moved = hasMoved ? immutableStruct("core.VolumeNodeAffinity", volume, old, "spec", "nodeAffinity") : [];
  const detail = "field is immutable, except for updating from beta label to GA";
  return [
    ...errors,
    ...fixedVolumeMode(volume, old),
    ...moved.map((found) => ({ ...found, field: "nodeAffinity", detail })),
  ];
}

export const persistentVolumeRules: Readonly<Record<string, KindRules>> = {
  "core.v1.PersistentVolume": {
    prepareForCreate: (volume) => {
      const status = { phase: "Pending", lastPhaseTransitionTime: volume.metadata.creationTimestamp };
      return withValueAt(volume, ["status"], status) as KubernetesObject;
    },
    prepareForStatusUpdate: (volume, old, now) => {
      const isSame = textAt(volume, "status", "phase") === textAt(old, "status", "phase");
      const time = valueAt(volume, "status", "lastPhaseTransitionTime");
      const isGiven = time !== valueAt(old, "status", "lastPhaseTransitionTime");
      if (isSame || isGiven) return volume;
      return withValueAt(volume, ["status", "lastPhaseTransitionTime"], now) as KubernetesObject;
    },
    validate: volumeErrors,
    // Kubernetes validates a changed volume twice.
    validateUpdate: (volume, old) => [...volumeErrors(volume), ...volumeChangeErrors(volume, old)],
  },
};
