import {
  extendPath,
  isJsonArray,
  isJsonObject,
  type JsonArray,
  type JsonObject,
  type JsonValue,
  shorten,
  tellFirst,
} from "@slipway/objects";
import { formatGoValue, goType } from "@slipway/objects/go";
import { type FieldType, type IdentifiedItems, type ListType, type MapType, shapeOf } from "./field-type.ts";
import { identifyItems } from "./list-items.ts";
import { formatElement } from "./path-element.ts";

/** Characters of a value that a problem repeats. */
const maxShown = 1_000;

/** What does not fit `type`, in the words of Kubernetes; `undefined` if all is well. */
export function describeTypeProblems(value: JsonValue, type: FieldType): string | undefined {
  const lines: string[] = [];
  findProblems(value, type, undefined, lines);
  return lines.length > 1
    ? `errors:\n${tellFirst(lines)
        .map((line) => `  ${line}`)
        .join("\n")}`
    : lines[0];
}

/** A linked list of path elements, formatted only when there is a problem. `undefined` is the root. */
type Path = { readonly parent: Path; readonly element: string; text?: string } | undefined;

/** `.spec.ports[name="http"]` */
function formatPath(path: Path): string {
  if (path === undefined) return "";
  path.text ??= extendPath(formatPath(path.parent), formatElement(path.element));
  return path.text;
}

/** @param lines gets a line for each problem */
function findProblems(value: JsonValue, type: FieldType, path: Path, lines: string[]): void {
  if (value === null) return;
  switch (shapeOf(type, value)) {
    case "map":
      if (type.map === undefined) return;
      if (isJsonObject(value)) findMapProblems(value, type.map, path, lines);
      else lines.push(problemAt(path, `expected map, got &{${shown(value)}}`));
      return;
    case "list":
      if (type.list === undefined) return;
      if (isJsonArray(value)) findListProblems(value, type.list, path, lines);
      else lines.push(problemAt(path, `expected list, got &{${shown(value)}}`));
      return;
    default: {
      const text = scalarProblem(value, type);
      if (text !== undefined) lines.push(problemAt(path, text));
    }
  }
}

function problemAt(path: Path, text: string): string {
  return path === undefined ? text : `${formatPath(path)}: ${text}`;
}

function shown(value: JsonValue): string {
  return shorten(formatGoValue(value), maxShown);
}

function scalarProblem(value: JsonValue, { scalar }: FieldType): string | undefined {
  const actual = typeof value;
  switch (scalar) {
    case "numeric":
      if (actual === "number" || actual === "bigint") return undefined;
      return `expected numeric (int or float), got ${goType(value)}`;
    case "string":
      if (actual === "string") return undefined;
      return `expected string, got &value.valueUnstructured{Value:${shorten(formatGoSyntax(value), maxShown)}}`;
    case "boolean":
      return actual === "boolean" ? undefined : `expected boolean, got &{${shown(value)}}`;
    default:
      return actual === "object" ? `expected any scalar, got &{${shown(value)}}` : undefined;
  }
}

/** A value as Go prints it by `%#v`. */
function formatGoSyntax(value: JsonValue): string {
  if (value === null) return "interface {}(nil)";
  if (isJsonArray(value)) return `[]interface {}{${value.map(formatGoSyntax).join(", ")}}`;
  if (!isJsonObject(value)) return typeof value === "string" ? JSON.stringify(value) : formatGoValue(value);
  const members = Object.entries(value).map(
    ([name, member]) => `${JSON.stringify(name)}:${formatGoSyntax(member ?? null)}`,
  );
  return `map[string]interface {}{${members.join(", ")}}`;
}

function findMapProblems(value: JsonObject, map: MapType, path: Path, lines: string[]): void {
  for (const name of Object.keys(value)) {
    const member = value[name];
    if (member === undefined) continue;
    const field = map.field(name);
    if (field === undefined) {
      lines.push(problemAt({ parent: path, element: `f:${name}` }, "field not declared in schema"));
      return; // like Kubernetes, which looks at nothing else there
    }
    findProblems(member, field.type, { parent: path, element: field.element }, lines);
  }
}

function findListProblems(value: JsonArray, list: ListType, path: Path, lines: string[]): void {
  const { elements, isUnique } = list.isAtomic ? atomicItems : identifyItems(value, list);
  const seen = new Set<string>();
  for (const [index, item] of value.entries()) {
    const element = elements[index] ?? `i:${index}`;
    if (typeof element !== "string") {
      lines.push(problemAt(path, `element ${index}: ${element.problem}`));
      return;
    }
    if (!isUnique && seen.has(element)) {
      lines.push(problemAt(path, `duplicate entries for key ${shorten(formatElement(element), maxShown)}`));
    }
    if (!isUnique) seen.add(element);
    findProblems(item, list.items, { parent: path, element }, lines);
  }
}

/** Items of an atomic list are identified by their index. */
const atomicItems: IdentifiedItems = { elements: [], isUnique: true };
