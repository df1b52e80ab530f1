import {
  byCodeUnit,
  formatJson,
  getMember,
  goFloat,
  goQuote,
  isJsonArray,
  isJsonObject,
  type JsonValue,
  parseJson,
  sortMembers,
  wireJson,
} from "@slipway/objects";

// A path element is one step of a path, as FieldsV1 spells it:
//   f:NAME   a field of an object, or a key of a map
//   k:{...}  the item of a list with these keys
//   v:VALUE  the item of a set with this value
//   i:N      the item at this index; Kubernetes never writes it, but reads it

/** @param keys in the order of their names */
export function keyElement(keys: readonly (readonly [name: string, value: JsonValue])[]): string {
  let members = "";
  for (const [name, value] of keys) members += `${members && ","}${formatKeyValue(name)}:${formatKeyValue(value)}`;
  return `k:{${members}}`;
}

export function valueElement(value: JsonValue): string {
  return `v:${formatKeyValue(value)}`;
}

/** Texts that stand in JSON as they are. */
const plainText = /^[\w ./:@*-]*$/;

function formatKeyValue(value: JsonValue): string {
  return typeof value === "string" && plainText.test(value) ? `"${value}"` : wireJson(sortMembers(value));
}

/** The one spelling of an element that a client or a storage gave; `undefined` when it is malformed. */
export function normalizeElement(element: string): string | undefined {
  const text = element.slice(2);
  switch (element.slice(0, 2)) {
    case "f:":
      return element;
    case "i:":
      return /^[+-]?\d+$/.test(text) ? `i:${Number(text)}` : undefined;
    case "v:": {
      const value = parseValue(text);
      return value === undefined ? undefined : valueElement(value);
    }
    case "k:": {
      const keys = parseValue(text);
      return isJsonObject(keys) ? keyElement(entriesOf(keys)) : undefined;
    }
    default:
      return undefined;
  }
}

/** Whether a later version of Kubernetes may have written `element`: those are skipped. */
export function isUnknownElement(element: string): boolean {
  return element.charAt(1) === ":" && !"fkvi".includes(element.charAt(0));
}

function parseValue(text: string): JsonValue | undefined {
  try {
    return parseJson(text);
  } catch {
    return undefined; // the caller reports the element
  }
}

function entriesOf(object: JsonValue): [string, JsonValue][] {
  if (!isJsonObject(object)) return [];
  return Object.keys(object)
    .sort(byCodeUnit)
    .map((name) => [name, getMember(object, name) ?? null]);
}

/** An element as messages print it: `.name`, `[name="http",port=80]`, `[="value"]`, `[0]`. */
export function formatElement(element: string): string {
  const text = element.slice(2);
  switch (element.charAt(0)) {
    case "f":
      return `.${text}`;
    case "v":
      return `[=${formatScalar(parseValue(text) ?? null)}]`;
    case "k": {
      const keys = entriesOf(parseValue(text) ?? null);
      return `[${keys.map(([name, value]) => `${name}=${formatScalar(value)}`).join(",")}]`;
    }
    default:
      return `[${text}]`;
  }
}

function formatScalar(value: JsonValue): string {
  if (typeof value === "string") return goQuote(value);
  if (isJsonArray(value)) return `[${value.map(formatScalar).join(",")}]`;
  if (isJsonObject(value)) {
    return entriesOf(value)
      .map(([name, member]) => `${name}=${formatScalar(member)}`)
      .join("");
  }
  return typeof value === "number" && !Number.isInteger(value) ? goFloat(value) : String(value);
}

/** The order of the members of a FieldsV1 tree: the node itself, fields, keys, values, indexes. For `sort`. */
export function compareElements(a: string, b: string): number {
  if (a === b) return 0;
  const kind = a.charAt(0);
  if (kind !== b.charAt(0)) return ".fkvi".indexOf(kind) - ".fkvi".indexOf(b.charAt(0));
  if (kind === "f") return byCodeUnit(a, b);
  if (kind === "i") return Number(a.slice(2)) - Number(b.slice(2));
  const left = parseValue(a.slice(2)) ?? null;
  const right = parseValue(b.slice(2)) ?? null;
  return kind === "v" ? compareValues(left, right) : compareKeys(entriesOf(left), entriesOf(right));
}

function compareKeys(a: readonly [string, JsonValue][], b: readonly [string, JsonValue][]): number {
  for (const [index, [name, value]] of a.entries()) {
    const other = b[index];
    if (other === undefined) return 1;
    const order = byCodeUnit(name, other[0]) || compareValues(value, other[1]);
    if (order !== 0) return order;
  }
  return a.length - b.length;
}

/** Numbers before texts, texts before booleans, as Kubernetes sorts values of several types. */
function compareValues(a: JsonValue, b: JsonValue): number {
  const rank = valueRank(a) - valueRank(b);
  if (rank !== 0) return rank;
  if (typeof a === "string" && typeof b === "string") return byCodeUnit(a, b);
  if (typeof a === "object" || typeof b === "object") return byCodeUnit(formatJson(a), formatJson(b));
  return a < b ? -1 : a > b ? 1 : 0;
}

function valueRank(value: JsonValue): number {
  if (value === null) return 5;
  if (typeof value === "object") return isJsonArray(value) ? 3 : 4;
  return typeof value === "string" ? 1 : typeof value === "boolean" ? 2 : 0;
}
