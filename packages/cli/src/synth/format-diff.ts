import type { FolderChange } from "@slipway/inputs/synth";
import { loadYaml } from "@slipway/inputs/synth";
import {
  formatObjectKey,
  formatYamlStream,
  getMember,
  groupOf,
  identityOf,
  isJsonArray,
  isJsonObject,
  isSecret,
  type JsonObject,
  type JsonValue,
  maskSecretPair,
  maskSecrets,
  SlipwayError,
} from "@slipway/objects";
import { paint } from "../output/inert.ts";
import { loadDiff } from "../output/load-now.ts";

/** Files that differ in more lines than this are not diffed line by line. */
const MAX_EDITS = 20_000;

/**
 * Formats `change` as a unified diff labelled `path`. Secret values are masked; changed ones appear as `*** (before)`
 * and `*** (after)`.
 */
export function formatDiff(change: FolderChange, path: string): string {
  return formatTextDiff(change, path, (before, after) => hideSecrets(hideCode(before), hideCode(after), path));
}

/** Returns both texts as they may be shown, or `undefined` if a Secret in them cannot be masked. */
type Mask = (before: string, after: string) => readonly [string, string] | undefined;

/** Like {@link formatDiff}, for files that need not be manifests. Without `mask`, it hides nothing. */
export function formatTextDiff(change: FolderChange, path: string, mask: Mask = (...texts) => texts): string {
  const from = change.before === undefined ? "/dev/null" : path;
  const to = change.after === undefined ? "/dev/null" : path;
  const head = `--- ${from}\n+++ ${to}\n`;
  if ([change.before, change.after].some((text) => text?.includes("\0"))) return `${head}# It is a binary file.\n`;
  const withLf = (text: string | undefined): string | undefined => text?.replaceAll("\r\n", "\n");
  if (change.before !== change.after && withLf(change.before) === withLf(change.after))
    return `${head}# Only the line endings differ. If Git converts them, add "* text=auto eol=lf" to .gitattributes.\n`;
  const texts = mask(change.before ?? "", change.after ?? "");
  if (texts === undefined) return `${head}# It holds a Secret and is not YAML, so it is not shown.\n`;
  const [before, after] = texts;
  if (before === after) return `${head}# Only the layout differs.\n`;
  const options = { context: 3, maxEditLength: MAX_EDITS };
  const patch = loadDiff().structuredPatch(from, to, before, after, "", "", options);
  if (patch === undefined) return `${head}# They have too little in common to be shown line by line.\n`;
  const hunks = patch.hunks.map(({ oldStart, oldLines, newStart, newLines, lines }) => {
    return `@@ -${range(oldStart, oldLines)} +${range(newStart, newLines)} @@\n${lines.join("\n")}\n`;
  });
  return head + hunks.join("");
}

/** Shows the code of a KindDefinition as its hash and size, as a plan does. */
function hideCode(text: string): string {
  if (!/\bkind"?: ?"?KindDefinition\b/.test(text)) return text;
  const { hash } = process.getBuiltinModule("node:crypto"); // most runs need not load it
  return text.replace(
    /(\b(?:bundle|sourceMap)"?: ?"?)([A-Za-z0-9+/=]{64,})/g,
    (_, key: string, code: string) =>
      `${key}code ${hash("sha256", code).slice(0, 7)}, ${Math.ceil((code.length * 0.75) / 1024)} KiB`,
  );
}

/** An empty range starts at the preceding line. */
function range(start: number, lines: number): string {
  const first = lines === 0 ? start - 1 : start;
  return lines === 1 ? `${first}` : `${first},${lines}`;
}

/** Reformats both texts with Secret values masked, if they may contain any. Returns `undefined` if parsing fails. */
function hideSecrets(before: string, after: string, path: string): readonly [string, string] | undefined {
  if (!mayHoldSecret(before) && !mayHoldSecret(after)) return [before, after];
  const [old, fresh] = [readDocuments(before, path), readDocuments(after, path)];
  if (old === undefined || fresh === undefined) return undefined;
  const others = new Map(fresh.flatMap(objectsIn).map((object) => [keyOf(object), object]));
  const mine = new Map(old.flatMap(objectsIn).map((object) => [keyOf(object), object]));
  return [
    formatYamlStream(old.map((document) => maskDocument(document, others, 0))),
    formatYamlStream(fresh.map((document) => maskDocument(document, mine, 1))),
  ];
}

/** The word appears in every Secret and rarely elsewhere. */
function mayHoldSecret(text: string): boolean {
  return text.includes("Secret");
}

function readDocuments(text: string, source: string): JsonValue[] | undefined {
  try {
    return loadYaml()
      .readYamlDocuments(text, { source })
      .map(({ value }) => value);
  } catch (error) {
    if (SlipwayError.isSlipwayError(error)) return undefined;
    throw error;
  }
}

/** Returns a document's objects, expanding a List. */
function objectsIn(document: JsonValue): JsonObject[] {
  if (!isJsonObject(document)) return [];
  const items = getMember(document, "items");
  return isJsonArray(items) ? [document, ...items.flatMap(objectsIn)] : [document];
}

function keyOf(object: JsonObject): string {
  const identity = identityOf(object);
  if (identity === undefined) return "";
  const { apiVersion, kind, namespace, name } = identity;
  return formatObjectKey({ group: groupOf(apiVersion), kind, namespace, name });
}

/** `side` says whether `document` is the earlier (0) or the later (1) of a pair. */
function maskDocument(document: JsonValue, others: ReadonlyMap<string, JsonObject>, side: 0 | 1): JsonValue {
  if (!isJsonObject(document)) return document;
  const items = getMember(document, "items");
  if (isJsonArray(items)) return { ...document, items: items.map((item) => maskDocument(item, others, side)) };
  const other = isSecret(document) ? others.get(keyOf(document)) : undefined;
  if (other === undefined) return maskSecrets(document);
  return (side === 0 ? maskSecretPair(document, other) : maskSecretPair(other, document))[side];
}

/** As `git diff` shows it on a terminal. */
export function colorDiff(diff: string): string {
  return diff.replace(/^(?:(---|\+\+\+)|(@@)|(\+)|(-)).*$/gm, (line, head, hunk, plus) => {
    if (head !== undefined) return paint("bold", line);
    return paint(hunk !== undefined ? "cyan" : plus !== undefined ? "green" : "red", line);
  });
}
