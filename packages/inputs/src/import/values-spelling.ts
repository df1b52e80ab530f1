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
  return (field) => {
    const steps = field.split(".");
    const key = `${steps.at(-1)}:`;
    // Finding a key is slow, so it waits until a member needs it.
    const places = (): Record<"comment" | "value", string>[] =>
      documents.flatMap((document) => {
        if (valueAt(document.value, ...steps) === undefined) return [];
        locate ??= createFieldLocator(text);
        const { line, column } = locate({ line: document.line, field });
        const rest = lines[line - 1]?.slice(column - 1) ?? "";
        return rest.startsWith(key)
          ? { comment: commentAbove(lines, line, column), value: rest.slice(key.length) }
          : [];
      });
    return {
      description: parameters.get(field) || (places().findLast(({ comment }) => comment !== "")?.comment ?? ""),
      get isDecimal() {
        return /^\s+[-+]?\d+\.\d/.test(places().at(-1)?.value ?? "");
      },
    };
  };
}

/** Reads `@param path [modifiers] text`, `@param path {type} text` and `@param {type} [path] - text`. */
function parameterIn(line: string): (readonly [path: string, description: string])[] {
  const [, name, rest = ""] = /^\s*#+\s*@param\s+(?:\{\S*\}\s+)?(\S+)(.*)$/.exec(line) ?? [];
  if (name === undefined) return [];
  const description = rest.replace(/^\s*(?:\{\S*\}|\[[^\]]*\](?!\())?\s*(?:--?\s)?/, "");
  return [[name.replace(/^\[|\]$|=.*/g, ""), description.trim()]];
}

/** The lines directly above a key, at its own indentation, without the tags of documentation generators. */
function commentAbove(lines: readonly string[], line: number, column: number): string {
  const start = `${" ".repeat(column - 1)}#`;
  const before = lines.slice(0, line - 1);
  return (
    before
      .slice(before.findLastIndex((each) => !each.startsWith(start)) + 1)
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
