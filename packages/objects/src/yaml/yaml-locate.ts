import * as library from "yaml";
import { isMap, isNode, isScalar, isSeq, type Node, parseDocument, type Scalar } from "yaml";
import { SourceText } from "../util/source-text.ts";
import { parseDocuments, withKubectlSyntax } from "./yaml-syntax.ts";

export interface FieldAddress {
  /** The line on which the document starts. */
  readonly line: number;
  /** Which object of a List the field belongs to, counted through nested Lists. @default it belongs to the document */
  readonly item?: number | undefined;
  /** As in Kubernetes errors: `spec.ports[0].name`. It may continue into a string that holds JSON. */
  readonly field: string;
  /** A position within the string at `field`. @default the position of the field's key */
  readonly offset?: number | undefined;
}

/** Returns a function that finds fields in a YAML text. A missing field is located at its closest existing parent. */
export function createFieldLocator(
  text: string,
): (address: FieldAddress) => { readonly line: number; readonly column: number } {
  const source = new SourceText(text);
  const roots = parseDocuments(text.replace(/\r(?!\n)/g, "\n"), withKubectlSyntax(library))
    .flatMap(({ contents }) => contents ?? [])
    .filter((root) => !isScalar(root) || root.value !== null); // the readers skip empty documents
  const lines = roots.map((root) => source.position(startOf(root)).line);
  const opened = new Map<Node, readonly Node[]>();
  return ({ line, item, field, offset }) => {
    const root = roots[lines.findIndex((start) => start >= line)] ?? roots.at(-1);
    if (root === undefined) return { line, column: 1 };
    if (item !== undefined && !opened.has(root)) opened.set(root, objectsIn(root));
    const object = (item === undefined ? undefined : opened.get(root)?.[item]) ?? root;
    return source.position(locate(text, object, `.${field}`, offset) ?? startOf(object));
  };
}

/** Opens Lists, arrays and maps of objects, as `readManifests` does. */
function objectsIn(node: unknown): Node[] {
  if (isSeq(node)) return node.items.flatMap(objectsIn);
  if (!isMap(node)) return [];
  const items = node.get("items");
  if (isSeq(items) && String(node.get("kind") ?? "List").endsWith("List")) return objectsIn(items);
  return node.has("kind") ? [node] : node.items.flatMap(({ value }) => objectsIn(value));
}

const startOf = (node: Node): number => node.range?.[0] ?? 0;

function locate(text: string, node: unknown, path: string, offset?: number): number | undefined {
  if (isScalar(node) && typeof node.value === "string") {
    const { value } = node;
    const inner = path === "" ? offset : locate(value, parseDocument(value, { logLevel: "silent" }).contents, path);
    return inner === undefined ? undefined : sourceOffset(text, node, value.slice(0, inner + 1));
  }
  // Keys may contain dots, so the longest key that matches wins.
  const [step] = childrenOf(node)
    .filter(({ name }) => path.startsWith(name, 1))
    .flatMap((child) => [`.${child.name}`, `[${child.name}]`].map((prefix) => ({ ...child, prefix })))
    .filter(({ prefix }) => path.startsWith(prefix) && ["", ".", "["].includes(path.charAt(prefix.length)))
    .sort((a, b) => b.prefix.length - a.prefix.length);
  return step && (locate(text, step.value, path.slice(step.prefix.length), offset) ?? step.start);
}

function childrenOf(node: unknown): { readonly name: string; readonly start: number; readonly value: unknown }[] {
  if (isSeq(node))
    return node.items.filter(isNode).map((value, index) => ({ name: String(index), start: startOf(value), value }));
  if (!isMap(node)) return [];
  return node.items.flatMap(({ key, value }) =>
    isScalar(key) ? { name: String(key.value), start: startOf(key), value } : [],
  );
}

/** Where `prefix` of a string's value ends in the source, which adds indentation, quotes and escapes to it. */
function sourceOffset(text: string, scalar: Scalar, prefix: string): number {
  const [start = 0, end = 0] = scalar.range ?? [];
  let at = scalar.type === "PLAIN" ? start - 1 : start;
  if (scalar.type === "BLOCK_LITERAL" || scalar.type === "BLOCK_FOLDED") at = text.indexOf("\n", start);
  for (const character of prefix.replace(/\s/g, "")) {
    const next = text.indexOf(character, at + 1);
    if (next !== -1 && next < end) at = next;
  }
  return at;
}
