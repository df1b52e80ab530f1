import {
  formatJson,
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonArray,
  type JsonObject,
  type JsonValue,
  jsonEquals,
} from "../json/json.ts";
import { compareQuantities, parseQuantity, type Quantity } from "../meta/quantity.ts";
import { maskSecretPair } from "../secrets/mask.ts";
import { normalizeSecret } from "../secrets/secret.ts";
import { type ItemPair, pairByPosition } from "./pair-items.ts";

/** A single difference. An added or removed field or item is reported as a whole. */
export type Difference =
  | { readonly change: "added"; readonly path: string; readonly after: JsonValue }
  | { readonly change: "removed"; readonly path: string; readonly before: JsonValue }
  | { readonly change: "changed"; readonly path: string; readonly before: JsonValue; readonly after: JsonValue }
  /** The same items in another order; `before` and `after` are the keys of those on both sides. */
  | {
      readonly change: "reordered";
      readonly path: string;
      readonly before: readonly string[];
      readonly after: readonly string[];
    };

export interface DiffOptions {
  /**
   * Show the values of Secrets as they are.
   * @default false
   */
  readonly showSecrets?: boolean | undefined;
}

/**
 * Computes a semantic diff between two states of an object. Quantities are compared by value (`1000m` equals `1`),
 * keyed lists by key (containers by name, ports by number and protocol), other lists by position, and Secrets in their
 * stored form. Null, absent and empty are distinct. Secret values are masked.
 *
 * Paths look like `spec.containers[name="web"].image`.
 */
export function diffObjects(before: JsonObject, after: JsonObject, options: DiffOptions = {}): Difference[] {
  return diffPairing(pairByPosition, before, after, options);
}

type Pairing = (before: JsonArray, after: JsonArray) => readonly ItemPair[];

/** Like {@link diffObjects}, with `pair` for the lists without keys. */
export function diffPairing(
  pair: Pairing,
  before: JsonObject,
  after: JsonObject,
  options: DiffOptions = {},
): Difference[] {
  const normal = [normalizeSecret(before), normalizeSecret(after)] as const;
  const [left, right] = options.showSecrets === true ? normal : maskSecretPair(...normal);
  return [...diffMembers(left, right, { pair, path: "", isAmount: false })];
}

interface Place {
  readonly pair: Pairing;
  readonly path: string;
  /** Whether a scalar here is a resource quantity. */
  readonly isAmount: boolean;
}

function* diffValues(before: JsonValue, after: JsonValue, place: Place): Generator<Difference> {
  if (isJsonObject(before) && isJsonObject(after)) {
    yield* diffMembers(before, after, place);
  } else if (isJsonArray(before) && isJsonArray(after)) {
    yield* diffLists(before, after, place);
  } else if (!isSame(before, after, place.isAmount)) {
    yield { change: "changed", path: place.path, before, after };
  }
}

function* diffMembers(before: JsonObject, after: JsonObject, place: Place): Generator<Difference> {
  const names = new Set([...Object.keys(before), ...Object.keys(after)]);
  for (const name of names) {
    const inside = member(place, name);
    yield* diffOptional(getMember(before, name), getMember(after, name), inside);
  }
}

function* diffOptional(
  before: JsonValue | undefined,
  after: JsonValue | undefined,
  place: Place,
): Generator<Difference> {
  const { path } = place;
  if (before !== undefined && after !== undefined) yield* diffValues(before, after, place);
  else if (before !== undefined) yield { change: "removed", path, before };
  else if (after !== undefined) yield { change: "added", path, after };
}

function* diffLists(before: JsonArray, after: JsonArray, place: Place): Generator<Difference> {
  if (jsonEquals(before, after)) return;
  const [left, right] = [byKey(before, place.path), byKey(after, place.path)];
  if (left !== undefined && right !== undefined) {
    yield* diffKeyedLists(left, right, place);
  } else if ([...before, ...after].every((item) => typeof item !== "object" || item === null)) {
    yield { change: "changed", path: place.path, before, after };
  } else {
    for (const item of place.pair(before, after)) {
      yield* diffOptional(item.before, item.after, { ...place, path: `${place.path}[${item.index}]`, isAmount: false });
    }
  }
}

type KeyedList = ReadonlyMap<string, JsonValue>;

function* diffKeyedLists(before: KeyedList, after: KeyedList, { pair, path }: Place): Generator<Difference> {
  for (const key of new Set([...before.keys(), ...after.keys()])) {
    yield* diffOptional(before.get(key), after.get(key), { pair, path: `${path}[${key}]`, isAmount: false });
  }
  const [left, right] = [
    [...before.keys()].filter((key) => after.has(key)),
    [...after.keys()].filter((key) => before.has(key)),
  ];
  if (left.some((key, index) => key !== right[index])) yield { change: "reordered", path, before: left, after: right };
}

/** The key fields of each list, by list name. There are several alternatives where kinds differ. */
const listKeys: Readonly<Record<string, readonly (readonly string[])[]>> = {
  conditions: [["type"]],
  containers: [["name"]],
  env: [["name"]],
  ephemeralContainers: [["name"]],
  hostAliases: [["ip"]],
  imagePullSecrets: [["name"]],
  initContainers: [["name"]],
  ownerReferences: [["uid"]],
  ports: [
    ["containerPort", "protocol"],
    ["port", "protocol"],
  ],
  topologySpreadConstraints: [["topologyKey", "whenUnsatisfiable"]],
  versions: [["name"]],
  volumeDevices: [["devicePath"]],
  volumeMounts: [["mountPath"]],
  volumes: [["name"]],
  webhooks: [["name"]],
};

/** Kubernetes' defaults for missing key fields. */
const keyDefaults: Readonly<Record<string, string>> = { protocol: "TCP" };

/** Indexes items by key. Returns `undefined` if the list is not keyed, or a key is missing or duplicated. */
function byKey(list: JsonArray, path: string): KeyedList | undefined {
  const name = /[A-Za-z]+$/.exec(path)?.[0] ?? "";
  const candidates = Object.hasOwn(listKeys, name) ? (listKeys[name] ?? []) : [];
  for (const members of candidates) {
    const items = new Map<string, JsonValue>();
    for (const item of list) {
      const key = keyOf(item, members);
      if (key !== undefined) items.set(key, item);
    }
    if (items.size === list.length) return items;
  }
  return undefined;
}

/** `name="web"`, or `port=80,protocol="TCP"`. */
function keyOf(item: JsonValue, members: readonly string[]): string | undefined {
  if (!isJsonObject(item)) return undefined;
  const parts: string[] = [];
  for (const name of members) {
    const value = getMember(item, name) ?? keyDefaults[name];
    if (typeof value !== "string" && typeof value !== "number") return undefined;
    parts.push(`${name}=${JSON.stringify(value)}`);
  }
  return parts.join(",");
}

/** Fields whose children are all resource quantities. */
const amountParents: ReadonlySet<string> = new Set([
  ..."allocatable capacity default defaultRequest hard limits max maxLimitRequestRatio min podFixed requests used".split(
    " ",
  ),
]);
const amounts: ReadonlySet<string> = new Set(["averageValue", "sizeLimit"]);

function member({ pair, path }: Place, name: string): Place {
  const parent = /[A-Za-z]+$/.exec(path)?.[0] ?? "";
  const step = /^[A-Za-z_][\w-]*$/.test(name) ? `.${name}` : `[${JSON.stringify(name)}]`;
  return { pair, path: (path + step).replace(/^\./, ""), isAmount: amountParents.has(parent) || amounts.has(name) };
}

function isSame(before: JsonValue, after: JsonValue, isAmount: boolean): boolean {
  if (jsonEquals(before, after)) return true;
  if (typeof before === "bigint" || typeof after === "bigint") return isSameInteger(before, after);
  if (!isAmount) return false;
  const [left, right] = [readAmount(before), readAmount(after)];
  return left !== undefined && right !== undefined && compareQuantities(left, right) === 0;
}

/** The same integer may be a number in a program and a bigint when parsed. */
function isSameInteger(before: JsonValue, after: JsonValue): boolean {
  const [left, right] = [before, after].map((value) =>
    typeof value === "number" && Number.isInteger(value) ? BigInt(value) : value,
  );
  return left === right;
}

function readAmount(value: JsonValue): Quantity | undefined {
  if (typeof value !== "string" && typeof value !== "number") return undefined;
  try {
    return parseQuantity(value.toString());
  } catch {
    return undefined;
  }
}

/** Formats a difference for display: `spec.replicas: 1 → 2`. */
export function formatDifference(difference: Difference): string {
  const { path } = difference;
  switch (difference.change) {
    case "added":
      return `${path}: added ${formatJson(difference.after)}`;
    case "removed":
      return `${path}: removed ${formatJson(difference.before)}`;
    case "changed":
      return `${path}: ${formatJson(difference.before)} → ${formatJson(difference.after)}`;
    case "reordered":
      return `${path}: ${difference.before.join(" ")} → ${difference.after.join(" ")}`;
  }
}
