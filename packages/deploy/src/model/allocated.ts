import {
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
  objectAt,
  objectsAt,
} from "@slipway/objects";

/** The fields of a Service's spec, and of its ports, that the server fills from a pool. */
const allocatedFields = ["clusterIP", "clusterIPs", "healthCheckNodePort", "nodePort"];

/**
 * Strips the IP addresses and node ports of a Service, except those that one of `sources` has. No copy of the Service can
 * have the same ones, and a dry run picks others than the real write will.
 */
export function withoutAllocated(
  object: KubernetesObject,
  sources: readonly KubernetesObject[] = [],
): KubernetesObject {
  const known = new Set(["None", ...sources.flatMap(allocatedValuesOf)]);
  return editHolders(object, (holder) => {
    const stripped = { ...holder };
    for (const field of allocatedFields) {
      const kept = valuesIn(holder, field).filter((value) => known.has(value));
      if (kept.length === 0) delete stripped[field];
      else if (isJsonArray(holder[field])) stripped[field] = kept;
    }
    return stripped;
  });
}

/** Gives the copy of a Service the addresses and node ports that `original` asks for, and no others. */
export function withAllocatedOf(original: KubernetesObject, copy: KubernetesObject): KubernetesObject {
  return editHolders(withoutAllocated(copy), (holder, portIndex) => {
    const source =
      portIndex === undefined ? objectAt(original, "spec") : objectsAt(original, "spec", "ports")[portIndex];
    const asked = Object.entries(source ?? {}).filter(([field, value]) => allocatedFields.includes(field) && value);
    return { ...holder, ...Object.fromEntries(asked) };
  });
}

/** Edits the spec of a Service and each of its ports. Objects of other kinds stay as they are. */
function editHolders(
  object: KubernetesObject,
  edit: (holder: JsonObject, portIndex?: number) => JsonObject,
): KubernetesObject {
  if (object.apiVersion !== "v1" || object.kind !== "Service" || !isJsonObject(object.spec)) return object;
  const spec = edit(object.spec);
  if (!isJsonArray(spec.ports)) return { ...object, spec };
  const ports = spec.ports.map((port, index) => (isJsonObject(port) ? edit(port, index) : port));
  return { ...object, spec: { ...spec, ports } };
}

function allocatedValuesOf(service: KubernetesObject): readonly JsonValue[] {
  const holders = [objectAt(service, "spec"), ...objectsAt(service, "spec", "ports")];
  return holders.flatMap((holder) => allocatedFields.flatMap((field) => valuesIn(holder, field)));
}

function valuesIn(holder: JsonObject, field: string): readonly JsonValue[] {
  const value = holder[field] ?? [];
  return isJsonArray(value) ? value : [value];
}
