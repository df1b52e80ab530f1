import {
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  type MutableJsonObject,
  setMember,
  sortMembers,
} from "@slipway/objects";
import { packedInternalTypes } from "./internal-types.ts";

/** Maps each Go field to its JSON name and type, such as `containers []core.Container`. */
type InternalType = Readonly<Record<string, string>>;

let types: Readonly<Record<string, InternalType>> | undefined;

function typeOf(name: string): InternalType {
  // The cast is safe because the data is generated in this shape.
  types ??= JSON.parse(packedInternalTypes) as Readonly<Record<string, InternalType>>;
  return types[name] ?? {};
}

/**
 * Converts an object to the form in which Kubernetes prints its internal types: with Go field names and no omitted
 * fields.
 *
 * @param type an internal type, such as `core.PodSpec`
 */
export function goObject(object: JsonObject, type: string): JsonObject {
  const printed: MutableJsonObject = {};
  const value = type === "core.PodSpec" ? withHostFields(object) : object;
  for (const [name, description] of Object.entries(typeOf(type))) {
    const [jsonName = "", fieldType = ""] = description.split(" ");
    if (name === "metadata") {
      Object.assign(printed, value.metadata);
    } else {
      // Structs that the versioned API embeds have no JSON name.
      const isMember = (key: string): boolean => key.toLowerCase() === name.toLowerCase();
      const member = jsonName === "-" ? (Object.keys(value).find(isMember) ?? name) : jsonName;
      setMember(printed, name, goValue(getMember(value, member), fieldType));
    }
  }
  return printed;
}

/** The internal PodSpec keeps the host namespace fields in its security context, unlike the versioned API. */
function withHostFields(spec: JsonObject): JsonObject {
  if (!isJsonObject(spec.securityContext)) return spec;
  const { hostIPC, hostNetwork, hostPID, hostUsers, shareProcessNamespace } = spec;
  const host = { HostNetwork: hostNetwork, HostPID: hostPID, HostIPC: hostIPC, HostUsers: hostUsers };
  return {
    ...spec,
    securityContext: { ...spec.securityContext, ...host, ShareProcessNamespace: shareProcessNamespace },
  };
}

function goValue(value: JsonValue | undefined, type: string): JsonValue {
  const [, mark = "", inner = ""] = /^(\*|\[\]|\{\}|)(.*)$/.exec(type) ?? [];
  const isStruct = /^[a-z]+\./.test(inner);
  if (value === undefined || value === null) {
    if (mark !== "") return null;
    return isStruct ? goObject({}, inner) : (JSON.parse(inner) as JsonValue);
  }
  if (mark === "{}" && isJsonObject(value)) return sortMembers(value);
  if (!isStruct) return value;
  if (isJsonArray(value)) return value.map((item) => (isJsonObject(item) ? goObject(item, inner) : item));
  return isJsonObject(value) ? goObject(value, inner) : value;
}
