/** What the text of a `values.yaml` tells about its values beyond their data. */
import { type JsonValue, valueAt } from "@slipway/objects";
import { createFieldLocator } from "@slipway/objects/yaml";

export interface Spelling {
  readonly description: string;
  /** As in `1.0`, which is an integer once it is read. */
  readonly isDecimal: boolean;
}

/** The result takes a path such as `image.tag`. A `@param` line for that path wins over the comment above its key. */
export function spellingsOf(
  text: string,
  documents: readonly { readonly value: JsonValue; readonly line: number }[],
): (path: string) => Spelling {
  let locate: ReturnType<typeof createFieldLocator> | undefined;
  const lines = text.split(/\r?\n/);
  const parameters = new Map(lines.flatMap(parameterIn));
  const comments = commentsByPath(lines);
  return (field) => {
    const steps = field.split(".");
    const document = documents.findLast(({ value }) => valueAt(value, ...steps) !== undefined);
    return {
      description: parameters.get(field) || (document && comments.get(field)) || "",
      // This takes the full parser, which is slow.
      get isDecimal() {
        if (document === undefined) return false;
        locate ??= createFieldLocator(text);
        const { line, column } = locate({ line: document.line, field });
        const [key, rest] = [`${steps.at(-1)}:`, lines[line - 1]?.slice(column - 1) ?? ""];
        return rest.startsWith(key) && /^\s+[-+]?\d+\.\d/.test(rest.slice(key.length));
      },
    };
  };
}

/** A key that has a comment above it begins its line, so indentation tells its path. */
function commentsByPath(lines: readonly string[]): Map<string, string> {
  const comments = new Map<string, string>();
  let open: { readonly indent: string; readonly key: string }[] = [];
  for (const [index, line] of lines.entries()) {
    const [, indent = "", key] = /^( *)["']?([^\s#].*?)["']?:(?:\s|$)/.exec(line) ?? [];
    if (key === undefined) continue;
    open = [...open.filter((each) => each.indent.length < indent.length), { indent, key }];
    let first = index;
    while (lines[first - 1]?.startsWith(`${indent}#`)) first -= 1;
    const comment = proseOf(lines.slice(first, index));
    if (comment !== "") comments.set(open.map((each) => each.key).join("."), comment);
  }
  return comments;
}

/** Reads `@param path [modifiers] text`, `@param path {type} text` and `@param {type} [path] - text`. */
function parameterIn(line: string): (readonly [path: string, description: string])[] {
  const [, name, rest = ""] = /^\s*#+\s*@param\s+(?:\{\S*\}\s+)?(\S+)(.*)$/.exec(line) ?? [];
  if (name === undefined) return [];
  const description = rest.replace(/^\s*(?:\{\S*\}|\[[^\]]*\](?!\())?\s*(?:--?\s)?/, "");
  return [[name.replace(/^\[|\]$|=.*/g, ""), description.trim()]];
}

/** The text of a comment, without the tags of documentation generators. */
function proseOf(comment: readonly string[]): string {
  return (
    comment
      .map((each) => each.replace(/^\s*#+\s*(?:-- )?/, "").trim())
      .join("\n")
      .replace(/^@schema$.*?^@schema$/gms, "")
      // What follows one of these tags is about the value or the type that it names.
      .replace(/^@(?:param|field|typedef|enum|extra|skip)\b.*/ms, "")
      .replace(/^@.*/gm, "")
      .replace(/\n+/g, " ")
      .trim()
  );
}
