import { isJsonArray, isJsonObject, type JsonObject, type JsonValue } from "../json/json.ts";
import { formatQuantity, parseQuantity, roundQuantityUp } from "../meta/quantity.ts";
import { computedDefaults, type Draft } from "./computed-defaults.ts";
import { constantDefaults } from "./constant-defaults.ts";
import { findType, type KubernetesType, type TypeField } from "./types.ts";

/**
 * Applies the constant and derived defaults that a server sets when it decodes an object. Values assigned later, such
 * as addresses, ports, names and status, are not included.
 *
 * @param value the JSON value, which is not mutated
 * @param type the type's name, such as `apps.v1.Deployment`
 */
export function withKubernetesDefaults(value: JsonObject, type: string): JsonObject {
  const found = findType(type);
  return found === undefined ? value : filled(value, found);
}

function filled(value: JsonObject, type: KubernetesType): JsonObject {
  let draft = value;
  for (const [name, constant] of constantsOf(type)) {
    if (isUnset(draft[name], type.fields.get(name))) draft = withMember(draft, name, constant);
  }
  draft = withComputed(draft, type);
  for (const { name, field, inner } of fillableFields(type)) {
    const member = draft[name] ?? (field.form === "always" ? {} : undefined);
    if (member === undefined) continue;
    if (inner === undefined) {
      if (isJsonObject(member)) draft = withMember(draft, name, roundedUp(member));
      continue;
    }
    const result = filledMember(member, field, inner);
    // An absent struct that nothing was filled into stays absent.
    if (result !== member) draft = withMember(draft, name, result);
  }
  return draft;
}

function withMember(object: JsonObject, name: string, value: JsonValue): JsonObject {
  if (object[name] === value) return object;
  const draft: Draft = { ...object };
  draft[name] = value;
  return draft;
}

function withComputed(value: JsonObject, type: KubernetesType): JsonObject {
  const compute = computedDefaults[type.name];
  if (compute === undefined) return value;
  const draft: Draft = { ...value };
  compute(draft);
  return sameMembers(draft, value) ? value : draft;
}

interface FillableField {
  readonly name: string;
  readonly field: TypeField;
  /** Absent for a list of resources, whose amounts are rounded. */
  readonly inner: KubernetesType | undefined;
}

const fillable = new Map<string, readonly FillableField[]>();

/** The fields of `type` whose values may be filled or changed. */
function fillableFields(type: KubernetesType): readonly FillableField[] {
  let found = fillable.get(type.name);
  if (found === undefined) {
    found = [...type.fields].flatMap(([name, field]): FillableField[] => {
      if (isResourceList(type, field)) return [{ name, field, inner: undefined }];
      const inner = field.form === "map" ? undefined : findType(field.type);
      return inner !== undefined && mayFill(inner) ? [{ name, field, inner }] : [];
    });
    fillable.set(type.name, found);
  }
  return found;
}

function filledMember(member: JsonValue, { form }: TypeField, type: KubernetesType): JsonValue {
  const fill = (value: JsonValue): JsonValue => (isJsonObject(value) ? filled(value, type) : value);
  if (form !== "list" || !isJsonArray(member)) return fill(member);
  const items = member.map(fill);
  return items.every((item, index) => item === member[index]) ? member : items;
}

const constants = new Map<string, readonly Constant[]>();

type Constant = readonly [name: string, value: JsonValue];

function constantsOf(type: KubernetesType): readonly Constant[] {
  let found = constants.get(type.name);
  if (found === undefined) {
    const declared = [...type.fields].flatMap(([name, { default: value, form }]): Constant[] => {
      // A zero value is meaningful only for Go pointer fields.
      return value === undefined || (form !== "pointer" && !value) ? [] : [[name, value]];
    });
    const own = Object.entries(constantDefaults[type.name] ?? {}).map(
      ([name, value = null]): Constant => [name, value],
    );
    found = [...declared, ...own];
    constants.set(type.name, found);
  }
  return found;
}

const filling = new Map<string, boolean>();

/** Whether a value of the type, or one inside it, may be filled. */
function mayFill(type: KubernetesType): boolean {
  const known = filling.get(type.name);
  if (known !== undefined) return known;
  filling.set(type.name, false); // for types that contain themselves
  const may =
    constantsOf(type).length > 0 ||
    Object.hasOwn(computedDefaults, type.name) ||
    [...type.fields.values()].some((field) => {
      const inner = field.form === "map" ? undefined : findType(field.type);
      return isResourceList(type, field) || (inner !== undefined && mayFill(inner));
    });
  filling.set(type.name, may);
  return may;
}

function isResourceList(type: KubernetesType, { form, type: value }: TypeField): boolean {
  return form === "map" && value === "Quantity" && type.name.startsWith("core.v1.");
}

const MILLI = -3;

/** Rounds resource quantities up to a thousandth, the finest precision that a pod can request. */
function roundedUp(resources: JsonObject): JsonObject {
  const entries = Object.entries(resources).map(([name, amount]) => {
    if (typeof amount !== "string") return [name, amount];
    const quantity = parseQuantity(amount);
    return [name, quantity.exponent >= MILLI ? amount : formatQuantity(roundQuantityUp(quantity, MILLI))];
  });
  return entries.every(([name, amount]) => amount === resources[String(name)])
    ? resources
    : Object.fromEntries(entries);
}

/** For non-pointer Go fields, the zero value means unset. */
function isUnset(value: JsonValue | undefined, field: TypeField | undefined): boolean {
  return (value ?? null) === null || (field?.form !== "pointer" && (value === "" || value === 0));
}

function sameMembers(draft: JsonObject, value: JsonObject): boolean {
  const names = Object.keys(draft);
  return names.length === Object.keys(value).length && names.every((name) => draft[name] === value[name]);
}
