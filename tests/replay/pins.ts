import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import {
  byCodeUnit,
  formatJson,
  isJsonArray,
  isJsonObject,
  type JsonValue,
  parseJson,
  sortMembers,
  textAt,
} from "@slipway/objects";
import type { Difference } from "./difference.ts";
import { isAge } from "./text-comparison.ts";

/** What we answer where a case differs from its recording, by the path of the difference. The rest is as recorded. */
export type Pin = Readonly<Record<string, JsonValue>>;

/** Of one recording, by the id of the case. */
export type Pins = Readonly<Record<string, Pin>>;

const pinsFolder = fileURLToPath(new URL("../recordings/pinned", import.meta.url));

export function readPins(name: string): Pins {
  const file = `${pinsFolder}/${name}.json`;
  return existsSync(file) ? (parseJson(readFileSync(file, "utf8")) as Pins) : {};
}

/** One line for each difference, so that a diff shows which has changed. */
export function writePins(name: string, pins: Pins): void {
  const file = `${pinsFolder}/${name}.json`;
  const cases = Object.entries(pins).map(([id, pin]) => {
    const lines = Object.entries(pin).map(([path, value]) => `    ${formatJson(path)}: ${formatJson(value)}`);
    return `  ${formatJson(id)}: {\n${lines.join(",\n")}\n  }`;
  });
  rmSync(file, { force: true });
  if (cases.length === 0) return;
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `{\n${cases.join(",\n")}\n}\n`);
}

/** Larger pins, such as those of OpenAPI documents, are kept as a digest. `npm run tool -- replay/replay --differences` shows them. */
const MAX_LENGTH = 30_000;
const MAX_DIFFERENCES = 60;

export function pinOf(differences: readonly Difference[]): Pin {
  const pin: Record<string, JsonValue> = {};
  for (const { path, got, ours = got } of differences) {
    let place = stableText(path);
    while (Object.hasOwn(pin, place)) place += "'";
    pin[place] = sortMembers(stable(ours, path.slice(path.lastIndexOf("/") + 1)));
  }
  if (formatJson(pin).length <= MAX_LENGTH && differences.length <= MAX_DIFFERENCES) return pin;
  return { "SHA-256, without descriptions": digestOf(pin) };
}

/** Where `ours` is not as pinned, each shown from a little before the first character that differs. */
export function departures(pinned: Pin, ours: Pin): Difference[] {
  return Object.keys({ ...pinned, ...ours }).flatMap((path) => {
    const [expected = "", got = ""] = [pinned[path], ours[path]].map((value) =>
      value === undefined ? "(as recorded)" : formatJson(value),
    );
    if (expected === got) return [];
    let same = 0;
    while (expected[same] === got[same]) same++;
    const part = (text: string): string => (same > 100 ? `…${text.slice(same - 100, same + 200)}` : text.slice(0, 300));
    return [{ path, expected: part(expected), got: part(got) }];
  });
}

/** What varies from run to run inside a text. */
const varying: readonly (readonly [RegExp, string])[] = [
  [/[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}/g, "(uid)"],
  [/\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z/g, "(time)"],
  [/[0-9A-F]{128}/g, "(hash)"],
  [/(?<=resourceVersion\\*"?: ?\\*"|in record \(|, current: |too old resource version: (?:\d+ \()?)\d+/g, "(version)"],
];

function stableText(text: string): string {
  return varying.reduce((result, [pattern, word]) => result.replace(pattern, word), text);
}

/** `name`: that of the member which holds the value. */
function stable(value: JsonValue, name: string): JsonValue {
  if (typeof value === "string") {
    if (name === "resourceVersion" && /^[1-9]\d*$/.test(value)) return "(version)";
    if (name === "continue" && value !== "") return "(token)";
    return name.startsWith("cells") && isAge(value) && !value.startsWith("<") ? "(age)" : stableText(value);
  }
  if (isJsonArray(value)) {
    const items = value.map((item) => stable(item, name));
    // Managers are in the order of the seconds in which they wrote.
    return name === "managedFields" ? items.toSorted((a, b) => byCodeUnit(managerOf(a), managerOf(b))) : items;
  }
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, member = null]) => [stableText(key), stable(member, key)]),
  );
}

function managerOf(entry: JsonValue): string {
  return ["manager", "operation", "subresource"].map((field) => textAt(entry, field)).join(" ");
}

function digestOf(pin: Pin): string {
  return createHash("sha256")
    .update(formatJson(sortMembers(withoutDescriptions(pin))))
    .digest("hex");
}

function withoutDescriptions(value: JsonValue): JsonValue {
  if (isJsonArray(value)) return value.map(withoutDescriptions);
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value)
      .filter(([path, member]) => typeof member !== "string" || !/(?:^|\/)description$/.test(path))
      .map(([path, member = null]) => [path, withoutDescriptions(member)]),
  );
}
