import type { JsonValue } from "../json/json.ts";
import { packedTypes } from "./types-data.ts";

/** A Go struct of Kubernetes: how JSON, protobuf, patches and apply treat it. */
export interface KubernetesType {
  /** Its package and name: `core.v1.PodSpec`. */
  readonly name: string;
  /** Whether it has `apiVersion` and `kind`, which are not among its fields. */
  readonly isObject: boolean;
  /** Whether server-side apply treats it as atomic. */
  readonly isAtomic: boolean;
  /** By JSON name, in the order in which Go prints them. Fields of embedded structs are among them. */
  readonly fields: ReadonlyMap<string, TypeField>;
  /** `x-kubernetes-unions`, as published. */
  readonly unions?: JsonValue | undefined;
}

export interface TypeField {
  /** Field numbers of protobuf, outermost first: more than one when Go embeds the struct that has the field. */
  readonly numbers: readonly number[];
  /** The embedded structs that have the field, outermost first: `ProbeHandler`. Go's errors name them. */
  readonly embedded: readonly string[];
  /**
   * Which values JSON leaves out. `always`: none. `value`: zero and empty ones. `pointer`, `list` and `map`: those that
   * are absent.
   */
  readonly form: "always" | "value" | "pointer" | "list" | "map";
  /** Whether JSON has null for an absent pointer, list or map. */
  readonly printsNull: boolean;
  /**
   * Of the value, of the items of a list, or of the values of a map: a scalar of Go (`string`, `bool`, `int32`, `int64`,
   * `float64`, `bytes`), a type with a form of its own (`Time`, `MicroTime`, `Quantity`, `IntOrString`,
   * `FieldsV1`, `RawExtension`, `JSON`, `JSONSchemaPropsOrArray`, `JSONSchemaPropsOrBool`,
   * `JSONSchemaPropsOrStringArray`), `[]string`, or the name of a {@link KubernetesType}.
   */
  readonly type: string;
  /** The Go name of a named scalar type, such as `v1.Protocol`. */
  readonly goName?: string | undefined;
  readonly isRequired: boolean;
  readonly listType?: "atomic" | "set" | "map" | undefined;
  /** The fields that tell the items of a list of type `map` apart. */
  readonly listMapKeys: readonly string[];
  /** Overrides the map type declared by the value's type. */
  readonly mapType?: "atomic" | "granular" | undefined;
  /** `merge`, `replace`, `retainKeys`, or several of them with commas. */
  readonly patchStrategy?: string | undefined;
  readonly patchMergeKey?: string | undefined;
  /** What the server fills in for an absent value. Absent when that is nothing, or depends on other fields. */
  readonly default?: JsonValue | undefined;
}

type PackedType = Readonly<Record<string, string>>;

const packages = new Map<string, Readonly<Record<string, PackedType>>>();
const types = new Map<string, KubernetesType>();

/** @param name package, version and name: `core.v1.PodSpec` */
export function findType(name: string): KubernetesType | undefined {
  let type = types.get(name);
  if (type === undefined) {
    const dot = name.lastIndexOf(".");
    if (dot === -1) return undefined; // a scalar
    const members = packageOf(name.slice(0, dot)) ?? {};
    const packed = Object.hasOwn(members, name.slice(dot + 1)) ? members[name.slice(dot + 1)] : undefined;
    if (packed === undefined) return undefined;
    type = unpackType(name, packed);
    types.set(name, type);
  }
  return type;
}

function packageOf(name: string): Readonly<Record<string, PackedType>> | undefined {
  let unpacked = packages.get(name);
  if (unpacked === undefined && Object.hasOwn(packedTypes, name)) {
    // The generator writes the shape that the type describes.
    unpacked = JSON.parse(packedTypes[name] ?? "{}") as Readonly<Record<string, PackedType>>;
    packages.set(name, unpacked);
  }
  return unpacked;
}

function unpackType(name: string, { "": traits = "", ...fields }: PackedType): KubernetesType {
  const [, unions] = / ?unions=(.*)$/.exec(traits) ?? [];
  const own = name.slice(0, name.lastIndexOf("."));
  return {
    name,
    isObject: traits.startsWith("object"),
    isAtomic: /\batomic\b/.test(traits),
    fields: new Map(Object.entries(fields).map(([field, text]) => [field, unpackField(text, own)])),
    unions: unions === undefined ? undefined : JSON.parse(unions),
  };
}

const forms: Readonly<Record<string, TypeField["form"]>> = {
  "!": "always",
  "?": "value",
  "*": "pointer",
  "[]": "list",
  "{}": "map",
};

/**
 * `<numbers><form>[!] <type> [in=STRUCT] [go=…] [required] [atomic|set|map=KEY,…] [granular] [patch=…] [key=…] [default=JSON]`. A
 * leading dot in the type stands for the package of the struct.
 */
function unpackField(text: string, own: string): TypeField {
  const parts = /^([\d.]+)([!?*]|\[\]|\{\})(!?) (\S+) ?(.*?)(?: ?default=(.*))?$/.exec(text) ?? [];
  const { 1: numbers = "", 2: form = "", 3: printsNull, 4: type = "", 5: rest = "", 6: given } = parts;
  const marks = new Map(rest === "" ? undefined : rest.split(" ").map((word) => word.split("=") as [string, string]));
  const isList = form === "[]" || type === "bytes";
  const keys = marks.get("map");
  return {
    numbers: numbers.split(".").map(Number),
    embedded: marks.get("in")?.split(".") ?? [],
    form: forms[form] ?? "always",
    printsNull: printsNull === "!",
    type: type.startsWith(".") ? own + type : type,
    goName: marks.get("go"),
    isRequired: marks.has("required"),
    listType:
      keys === undefined ? (marks.has("set") ? "set" : isList && marks.has("atomic") ? "atomic" : undefined) : "map",
    listMapKeys: keys?.split(",") ?? [],
    mapType: marks.has("granular") ? "granular" : !isList && marks.has("atomic") ? "atomic" : undefined,
    patchStrategy: marks.get("patch"),
    patchMergeKey: marks.get("key"),
    default: given === undefined ? undefined : JSON.parse(given),
  };
}
