/** Finds the passwords in custom resources by the names of their fields, and hides them. */
import { textAt } from "../json/fields.ts";
import { isJsonArray, isJsonObject, type JsonObject, type JsonValue } from "../json/json.ts";
import { type Difference, diffPairing } from "../manifests/diff.ts";
import { pairAroundEqualItems, pairByPosition } from "../manifests/pair-items.ts";
import { parseApiVersion } from "../meta/gvk.ts";
import { builtInScope } from "../meta/scope.ts";
import { lastAppliedAnnotation, MASK, MASK_AFTER, MASK_BEFORE } from "./mask.ts";
import { isPasswordName, passwordEndings } from "./names.ts";

/** `postgres://user:x@host`, or MySQL's `user:x@tcp(host)`. */
const passwordInUrl = /(?<=:\/\/[^\s:/@]{0,256}:)[^\s/]+(?=@)|(?<=^[^\s:/@]{1,256}:)\S+(?=@(?:tcp|unix)\()/g;
/** `password=x` in a connection string or an argument, and `password: x` in embedded YAML or JSON. */
const passwordInText = new RegExp(
  String.raw`((?:${passwordEndings})(?:["']?(?: *= *|: +)|":))("(?:[^"\\\n]|\\.)+"|'[^'\n]+'|(?<=: +)[^\s"'].*|[^\s;&"'=][^\s;&]*)`,
  "gi",
);
/** A switch, an empty value, or a reference to a variable. */
const noPassword = /^(?:true|false|null|[|>][-+]?|\{\}|\[\]|\$\(\w+\)|\$\{\w+\})$/;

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

/** The passwords in a URL, a connection string or a configuration file. */
export function passwordsInText(text: string): string[] {
  const found: string[] = [];
  replaceInText(text, (password) => {
    found.push(String(password));
    return "";
  });
  return found;
}

/** Masks what {@link passwordsInText} finds. */
export function maskPasswordsInText(text: string): string {
  return replaceInText(text, () => MASK);
}

/**
 * Like `diffObjects`. A changed password is a difference, but its values are not shown.
 *
 * @param alignsLists whether an item that has only shifted in a list without keys is left out
 */
export function diffWithoutPasswords(before: JsonObject, after: JsonObject, alignsLists = false): Difference[] {
  const numbers = new Map<unknown, number>();
  const number: Hide = (password) => {
    if (!numbers.has(password)) numbers.set(password, numbers.size);
    return `\0${numbers.get(password)}\0`;
  };
  const pair = alignsLists ? pairAroundEqualItems : pairByPosition;
  const differences = diffPairing(pair, maskPasswords(before, number), maskPasswords(after, number));
  if (numbers.size === 0) return differences;
  return differences.map((difference) => {
    if (difference.change === "reordered") return difference;
    if (difference.change === "added") return { ...difference, after: unnumber(difference.after, MASK) };
    if (difference.change === "removed") return { ...difference, before: unnumber(difference.before, MASK) };
    const { before, after } = difference;
    return { ...difference, before: unnumber(before, MASK_BEFORE), after: unnumber(after, MASK_AFTER) };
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
  if (typeof value === "string") return replaceInText(value, hide);
  return name === false || /tokens$/i.test(name) ? value : hide(value); // `maxTokens: 100` is a count
}

function replaceInText(text: string, hide: Hide): string {
  const withoutUrls = text.includes("@") ? text.replaceAll(passwordInUrl, (password) => hide(password)) : text;
  return withoutUrls.replaceAll(passwordInText, (whole, name: string, value: string) => {
    const quote = /^["']/.exec(value)?.[0] ?? "";
    const password = value.slice(quote.length, value.length - quote.length);
    return noPassword.test(password) ? whole : `${name}${quote}${hide(password)}${quote}`;
  });
}

function mapMembers(object: JsonObject, map: (member: JsonValue, key: string) => JsonValue): JsonObject {
  return Object.fromEntries(
    Object.entries(object).map(([key, member]) => [key, member === undefined ? member : map(member, key)]),
  );
}
