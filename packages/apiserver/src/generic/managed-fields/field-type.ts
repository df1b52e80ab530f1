import { isJsonArray, type JsonArray, type JsonValue } from "@slipway/objects";
import type { StructuralSchema } from "@slipway/objects/schema";

/** How the fields of a value are owned and merged. A value of several shapes may be any of them. */
export interface FieldType {
  readonly scalar?: ScalarType | undefined;
  readonly list?: ListType | undefined;
  readonly map?: MapType | undefined;
}

type ScalarType = "boolean" | "numeric" | "string" | "untyped";

export interface ListType {
  /** The items of an atomic list have one owner. Others are identified by their keys or, without keys, by their value. */
  readonly isAtomic: boolean;
  readonly keys: readonly string[];
  readonly items: FieldType;
  /** The value of a key that an item leaves out. */
  defaultOf(key: string): JsonValue | undefined;
  /** What identifies the items of lists seen before, see list-items.ts. */
  readonly identified: WeakMap<JsonArray, IdentifiedItems>;
}

/** Why an item cannot be identified, in the words of Kubernetes. */
export interface ItemProblem {
  readonly problem: string;
}

export interface IdentifiedItems {
  /** For each item its path element: the values of its keys, or its own value. */
  readonly elements: readonly (string | ItemProblem)[];
  /** Whether every item has an element that no other has. */
  readonly isUnique: boolean;
}

export interface MapType {
  /** The fields of an atomic map have one owner. */
  readonly isAtomic: boolean;
  /** Whether there is no schema, so that fields are taken as they come. */
  readonly isDeduced: boolean;
  /** `undefined` if the schema does not allow the field. */
  field(name: string): Field | undefined;
}

export interface Field {
  /** The path element that leads to it. */
  readonly element: string;
  readonly type: FieldType;
  /** Whether it is a property of the schema. Others are keys of a map. */
  readonly isDeclared: boolean;
}

/** The types that a value is treated as: its own if `type` allows it, otherwise the first that `type` has. */
export function shapeOf(type: FieldType, value: JsonValue): "scalar" | "list" | "map" {
  if (typeof value !== "object") {
    if (type.scalar !== undefined) return "scalar";
  } else if (isJsonArray(value)) {
    if (type.list !== undefined) return "list";
  } else if (value !== null && type.map !== undefined) {
    return "map";
  }
  return type.map !== undefined ? "map" : type.scalar !== undefined ? "scalar" : "list";
}

/** The type of `value` if it is treated as a map whose fields may have several owners. */
export function granularMap(type: FieldType, value: JsonValue): MapType | undefined {
  return type.map !== undefined && !type.map.isAtomic && shapeOf(type, value) === "map" ? type.map : undefined;
}

/** The type of `value` if it is treated as a list whose items may have several owners. */
export function granularList(type: FieldType, value: JsonValue): ListType | undefined {
  return type.list !== undefined && !type.list.isAtomic && shapeOf(type, value) === "list" ? type.list : undefined;
}

function listOf(items: FieldType, options: Pick<ListType, "isAtomic" | "keys">): ListType {
  return { ...options, items, defaultOf: () => undefined, identified: new WeakMap() };
}

function mapOf(type: () => FieldType, options: Pick<MapType, "isAtomic" | "isDeduced">): MapType {
  return { ...options, field: (name) => ({ element: `f:${name}`, type: type(), isDeclared: false }) };
}

/** A value that has one owner, whatever it is. */
const atomicType: FieldType = {
  scalar: "untyped",
  get list(): ListType {
    return atomicList;
  },
  map: mapOf(() => atomicType, { isAtomic: true, isDeduced: false }),
};

const atomicList: ListType = listOf(atomicType, { isAtomic: true, keys: [] });

/** A value without a schema: objects are owned field by field, lists as a whole. */
const deducedType: FieldType = {
  scalar: "untyped",
  list: atomicList,
  map: mapOf(() => deducedType, { isAtomic: false, isDeduced: true }),
};

function structOf(types: Readonly<Record<string, FieldType>>, isAtomic = false): FieldType {
  const fields = new Map(
    Object.entries(types).map(([name, type]) => [name, { element: `f:${name}`, type, isDeclared: true }]),
  );
  return { map: { isAtomic, isDeduced: false, field: (name) => fields.get(name) } };
}

const text: FieldType = { scalar: "string" };
const time: FieldType = { scalar: "untyped" };
const numeric: FieldType = { scalar: "numeric" };
const flag: FieldType = { scalar: "boolean" };
const texts: FieldType = { map: mapOf(() => text, { isAtomic: false, isDeduced: false }) };
const owner = structOf(
  { apiVersion: text, blockOwnerDeletion: flag, controller: flag, kind: text, name: text, uid: text },
  true,
);

/** The type of `metadata` in objects and embedded ones, whatever their schema says about it. */
const metadataType: FieldType = structOf({
  annotations: texts,
  creationTimestamp: time,
  deletionGracePeriodSeconds: numeric,
  deletionTimestamp: time,
  finalizers: { list: listOf(text, { isAtomic: false, keys: [] }) },
  generateName: text,
  generation: numeric,
  labels: texts,
  managedFields: { list: atomicList },
  name: text,
  namespace: text,
  ownerReferences: { list: listOf(owner, { isAtomic: false, keys: ["uid"] }) },
  resourceVersion: text,
  selfLink: text,
  uid: text,
});

const resourceFields = structOf({ apiVersion: text, kind: text, metadata: metadataType });

/** The type of the objects of a kind. Without a schema their fields are taken as they come. */
export function objectType(schema: StructuralSchema | undefined): FieldType {
  return schema === undefined ? deducedType : schemaType(schema, { isResource: true, keepsUnknown: false });
}

interface Place {
  /** Whether an object with metadata stands here: the root, or an embedded one. */
  readonly isResource: boolean;
  /** Whether `x-kubernetes-preserve-unknown-fields` stands here or anywhere above. */
  readonly keepsUnknown: boolean;
}

/** What is below is read when it is first needed, since schemas may contain themselves. */
function schemaType(schema: StructuralSchema, place: Place): FieldType {
  const { type } = schema;
  const here = {
    isResource: place.isResource || schema.embeddedResource,
    keepsUnknown: place.keepsUnknown || schema.preserveUnknownFields,
  };
  return {
    scalar: scalarType(schema),
    list: type === undefined || type === "array" ? new SchemaList(schema, here) : undefined,
    map: type === undefined || type === "object" ? new SchemaMap(schema, here) : undefined,
  };
}

function scalarType({ type, format }: StructuralSchema): ScalarType | undefined {
  switch (type) {
    case "object":
    case "array":
      return undefined;
    case "boolean":
      return "boolean";
    case "integer":
    case "number":
      return "numeric";
    case "string":
      return format === undefined || format === "byte" ? "string" : "untyped";
    default:
      return "untyped";
  }
}

class SchemaList implements ListType {
  readonly isAtomic: boolean;
  readonly keys: readonly string[];
  readonly identified = new WeakMap<JsonArray, IdentifiedItems>();
  readonly #schema: StructuralSchema;
  readonly #keepsUnknown: boolean;
  #items: FieldType | undefined;

  constructor(schema: StructuralSchema, { keepsUnknown }: Place) {
    this.isAtomic = schema.listType !== "set" && schema.listType !== "map";
    this.keys = schema.listType === "map" ? schema.listMapKeys : [];
    this.#schema = schema;
    this.#keepsUnknown = keepsUnknown;
  }

  get items(): FieldType {
    const { items } = this.#schema;
    this.#items ??=
      items === undefined ? atomicType : schemaType(items, { isResource: false, keepsUnknown: this.#keepsUnknown });
    return this.#items;
  }

  defaultOf(key: string): JsonValue | undefined {
    return this.#schema.items?.properties.get(key)?.default;
  }
}

class SchemaMap implements MapType {
  readonly isAtomic: boolean;
  readonly #schema: StructuralSchema;
  readonly #place: Place;
  readonly #declared = new Map<string, Field>();
  #others: FieldType | undefined;

  constructor(schema: StructuralSchema, place: Place) {
    this.isAtomic = schema.mapType === "atomic";
    this.#schema = schema;
    this.#place = place;
  }

  get isDeduced(): boolean {
    return this.#schema.properties.size === 0 && !this.#place.isResource && this.#typeOfOthers() === deducedType;
  }

  field(name: string): Field | undefined {
    const known = this.#declared.get(name);
    if (known !== undefined) return known;
    const declared = this.#readDeclared(name);
    if (declared !== undefined) {
      this.#declared.set(name, declared);
      return declared;
    }
    const type = this.#typeOfOthers();
    return type === undefined ? undefined : { element: `f:${name}`, type, isDeclared: false };
  }

  #readDeclared(name: string): Field | undefined {
    const ofResource = this.#place.isResource ? resourceFields.map?.field(name) : undefined;
    const property = this.#schema.properties.get(name);
    if (ofResource !== undefined || property === undefined) return ofResource;
    return { element: `f:${name}`, type: this.#read(property), isDeclared: true };
  }

  #typeOfOthers(): FieldType | undefined {
    const { additionalProperties, properties } = this.#schema;
    if (typeof additionalProperties === "object") {
      this.#others ??= this.#read(additionalProperties);
      return this.#others;
    }
    if (additionalProperties !== undefined) return additionalProperties ? deducedType : undefined;
    const isOpen = this.#place.keepsUnknown || (properties.size === 0 && !this.#place.isResource);
    return isOpen ? deducedType : undefined;
  }

  #read(schema: StructuralSchema): FieldType {
    return schemaType(schema, { isResource: false, keepsUnknown: this.#place.keepsUnknown });
  }
}
