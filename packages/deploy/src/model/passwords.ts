/** Finds the passwords in custom resources by the names of their fields, and hides them. */
import {
  builtInScope,
  type Difference,
  diffObjects,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  lastAppliedAnnotation,
  MASK,
  parseApiVersion,
  textAt,
} from "@slipway/objects";

/** Matches the end of a name without its separators. Most other names that end in `secret` refer to a Secret. */
const passwordName =
  /(?:pass(?:word|wd|phrase)(?:hash)?|token|(?:api|access|secret|private|license|encryption)key|(?:client|shared|jwt|cookie|session|webhook|api)secret)s?$/i;
const passwordInUrl = /(?<=:\/\/[^\s:/@]{0,256}:)[^\s/@]+(?=@)/g;

type Hide = (password: string | number | bigint) => string;

/** Returns `object` with each password replaced. Built-in kinds are returned as they are. */
export function maskPasswords<Value extends JsonObject>(object: Value, hide: Hide = () => MASK): Value {
  return isCustom(object) ? (replace(object, false, hide) as Value) : object; // only scalars have changed
}

export function passwordsOf(object: JsonObject): string[] {
  const found: string[] = [];
  maskPasswords(object, (password) => {
    found.push(String(password));
    return MASK;
  });
  return found;
}

/** Like `diffObjects`. A changed password is a difference, but its values are not shown. */
export function diffWithoutPasswords(before: JsonObject, after: JsonObject): Difference[] {
  const numbers = new Map<unknown, number>();
  const number: Hide = (password) => {
    if (!numbers.has(password)) numbers.set(password, numbers.size);
    return `\0${numbers.get(password)}\0`;
  };
  const differences = diffObjects(maskPasswords(before, number), maskPasswords(after, number));
  if (numbers.size === 0) return differences;
  return differences.map((difference) => {
    if (difference.change === "reordered") return difference;
    if (difference.change === "added") return { ...difference, after: unnumber(difference.after, MASK) };
    if (difference.change === "removed") return { ...difference, before: unnumber(difference.before, MASK) };
    const { before, after } = difference;
    return { ...difference, before: unnumber(before, `${MASK} (before)`), after: unnumber(after, `${MASK} (after)`) };
  });
}

function unnumber(value: JsonValue, mask: string): JsonValue {
  if (typeof value === "string") return value.replaceAll(/\0\d+\0/g, mask);
  if (isJsonArray(value)) return value.map((item) => unnumber(item, mask));
  return isJsonObject(value) ? mapMembers(value, (member) => unnumber(member, mask)) : value;
}

function isCustom(object: JsonObject): boolean {
  const [apiVersion, kind] = [textAt(object, "apiVersion"), textAt(object, "kind")];
  return /^[^/]+\/[^/]+$/.test(apiVersion) && builtInScope({ ...parseApiVersion(apiVersion), kind }) === undefined;
}

/** @param name of the field that holds `value`, if that makes it a password */
function replace(value: JsonValue, name: string | false, hide: Hide): JsonValue {
  if (isJsonArray(value)) return value.map((item) => replace(item, name, hide));
  if (isJsonObject(value)) {
    // `password: {value: x}` and `{name: DB_PASSWORD, value: x}` hold one; `password: {name: db, key: x}` refers to one.
    const hasValue = name !== false || isPasswordName(textAt(value, "name"));
    const hasOnlyPasswords = name !== false && /passwords$/i.test(name);
    return mapMembers(value, (member, key) => {
      const holdsOne = hasOnlyPasswords || (hasValue && key === "value") || key === lastAppliedAnnotation;
      return replace(member, (holdsOne || isPasswordName(key)) && key, hide);
    });
  }
  if (value === null || value === "" || typeof value === "boolean") return value;
  if (name !== false && typeof value === "string") return hide(value);
  if (typeof value === "string")
    return value.includes("://") ? value.replaceAll(passwordInUrl, (text) => hide(text)) : value;
  return name === false || /tokens$/i.test(name) ? value : hide(value); // `maxTokens: 100` is a count
}

function isPasswordName(name: string): boolean {
  return passwordName.test(name.replaceAll(/[-_.]/g, ""));
}

function mapMembers(object: JsonObject, map: (member: JsonValue, key: string) => JsonValue): JsonObject {
  return Object.fromEntries(
    Object.entries(object).map(([key, member]) => [key, member === undefined ? member : map(member, key)]),
  );
}
