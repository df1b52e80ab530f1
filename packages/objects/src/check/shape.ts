import { parseTimestamp } from "../go/rfc3339.ts";
import { findType, type KubernetesType, type TypeField } from "../kubernetes/types.ts";

/** How Kubernetes decodes a value. A `struct` has fixed fields; a `map` has arbitrary keys. */
type ShapeType =
  | "anything"
  | "boolean"
  | "int32"
  | "int64"
  | "integer or string"
  | "list"
  | "map"
  | "number"
  | "quantity"
  | "string"
  | "struct"
  | "time";

export interface Shape {
  readonly type: ShapeType;
  /** The shape of a list's items or a map's values. */
  readonly items?: Shape | undefined;
  readonly struct?: Struct | undefined;
}

const anything: Shape = { type: "anything" };

/** By the names of {@link TypeField.type}. */
const scalars: Readonly<Record<string, Shape>> = {
  string: { type: "string" },
  bytes: { type: "string" },
  bool: { type: "boolean" },
  int32: { type: "int32" },
  int64: { type: "int64" },
  float64: { type: "number" },
  Time: { type: "time" },
  MicroTime: { type: "time" },
  Quantity: { type: "quantity" },
  IntOrString: { type: "integer or string" },
  FieldsV1: anything,
  RawExtension: anything,
  JSON: anything,
  JSONSchemaPropsOrArray: anything,
  JSONSchemaPropsOrBool: anything,
  JSONSchemaPropsOrStringArray: anything,
};

/** Fields that OpenAPI marks as required but servers allow to be omitted, because their zero value is meaningful. */
const optionalAllTheSame: ReadonlySet<string> = new Set([
  "apiextensions.v1.CustomResourceDefinitionVersion.served",
  "apiextensions.v1.CustomResourceDefinitionVersion.storage",
  "apps.v1.ControllerRevision.revision",
  "core.v1.HTTPHeader.value",
  "core.v1.ISCSIPersistentVolumeSource.lun",
  "core.v1.ISCSIVolumeSource.lun",
  "core.v1.Sysctl.value",
  "events.v1.Event.eventTime",
  "resource.v1.ResourcePool.generation",
  "storage.v1.TokenRequest.audience",
]);

/** The fields of a type of Kubernetes. */
export class Struct {
  readonly #type: KubernetesType;
  #fields: ReadonlyMap<string, Shape> | undefined;
  /** The required fields, including those that contain required fields. */
  readonly required: readonly string[];

  constructor(type: KubernetesType) {
    this.#type = type;
    this.required = [...type.fields].filter(([name, field]) => isNeeded(type, name, field)).map(([name]) => name);
  }

  /** By name. */
  get fields(): ReadonlyMap<string, Shape> {
    this.#fields ??= new Map([
      ...(this.#type.isObject
        ? (["apiVersion", "kind"] as const).map((name) => [name, { type: "string" }] as const)
        : []),
      ...Array.from(this.#type.fields, ([name, field]) => [name, this.#shapeOf(name, field)] as const),
    ]);
    return this.#fields;
  }

  /** Whether `name` itself is required, rather than only something inside it. */
  requires(name: string): boolean {
    return this.#type.fields.get(name)?.isRequired === true;
  }

  /** Status is not checked, because the server drops it on create. */
  #shapeOf(name: string, field: TypeField): Shape {
    return name === "status" && this.#type.isObject ? anything : shapeOfField(field);
  }
}

function isNeeded(type: KubernetesType, name: string, field: TypeField): boolean {
  if (name === "status" && type.isObject) return false;
  if (field.isRequired) return !optionalAllTheSame.has(`${type.name}.${name}`);
  // Go has this struct even when it is absent, and the server checks it.
  return field.form === "always" && (structOf(field.type)?.required.length ?? 0) > 0;
}

function shapeOfField({ form, type }: TypeField): Shape {
  if (form === "list") return { type: "list", items: shapeOfType(type) };
  if (form === "map") return { type: "map", items: shapeOfType(type) };
  return shapeOfType(type);
}

function shapeOfType(type: string): Shape {
  if (type.startsWith("[]")) return { type: "list", items: shapeOfType(type.slice(2)) };
  return scalars[type] ?? { type: "struct", struct: structOf(type) };
}

const structs = new Map<string, Struct>();

/** @param name of a type: `apps.v1.Deployment` */
export function structOf(name: string): Struct | undefined {
  let struct = structs.get(name);
  if (struct === undefined) {
    const type = findType(name);
    if (type === undefined) return undefined;
    struct = new Struct(type);
    structs.set(name, struct);
  }
  return struct;
}

const MAX_INT32 = 2 ** 31 - 1;

/** A fast validity check that runs on every object. It gives no details and may return false for valid values. */
export function fits(value: unknown, { type, items, struct }: Shape): boolean {
  if (value === null || value === undefined) return true;
  switch (type) {
    case "string":
      return typeof value === "string";
    case "struct":
      return struct !== undefined && typeof value === "object" && !Array.isArray(value) && fitsStruct(value, struct);
    case "list":
      if (!Array.isArray(value)) return false;
      for (const item of value) if (!fits(item, items ?? anything)) return false;
      return true;
    case "map":
      if (typeof value !== "object" || Array.isArray(value)) return false;
      for (const name in value) {
        if (!fits((value as Readonly<Record<string, unknown>>)[name], items ?? anything)) return false;
      }
      return true;
    case "int32":
      return Number.isInteger(value) && Math.abs(value as number) <= MAX_INT32;
    case "int64":
      return Number.isSafeInteger(value);
    case "boolean":
    case "number":
      return typeof value === type;
    case "integer or string":
      return typeof value === "string" || Number.isInteger(value);
    case "quantity":
      return typeof value === "string" ? commonQuantity.test(value) : Number.isSafeInteger(value);
    case "time":
      return typeof value === "string" && parseTimestamp(value) !== undefined;
    case "anything":
      return true;
  }
}

const commonQuantity = /^\d{1,15}(?:\.\d{1,3})?(?:[mkMGTP]|[KMGTP]i)?$/;

function fitsStruct(value: object, { fields, required }: Struct): boolean {
  const members = value as Readonly<Record<string, unknown>>;
  for (const name in members) {
    const field = fields.get(name);
    if (field === undefined || !fits(members[name], field)) return false;
  }
  for (const name of required) if (members[name] === undefined || members[name] === null) return false;
  return true;
}
