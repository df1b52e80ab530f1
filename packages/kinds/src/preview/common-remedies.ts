/**
 * Makes the lines of code that refusals offer suit all instances. Each is written from one instance's names, but all
 * share one `render`.
 */
import { groupBy, remedy, splitRemedies } from "@slipway/objects/facts";
import { parseInstanceKey } from "../definition/names.ts";
import { matchName } from "../record/name-patterns.ts";
import type { InstancePreview } from "./instances/preview.ts";

/** The most forms of a line that are combined. More come from generated names, and each instance then keeps its own line. */
const maxForms = 4;

/** Gives the instances that are refused for the same cause the same lines of code, which suit all of them. */
export function withCommonRemedies<Preview extends InstancePreview>(previews: readonly Preview[]): readonly Preview[] {
  const split = previews.map((preview) => ({ preview, ...splitRemedies(preview.failure?.message ?? "") }));
  const offered = new Set(split.flatMap(({ remedies }) => remedies.map(({ text }) => text)));
  const annotations = [...offered].filter((line) => line.startsWith("annotate("));
  const refusals = split.map(({ preview, texts, remedies }) => {
    const { name, namespace } = parseInstanceKey(preview.instance);
    const message = texts.join("\n");
    const cause = message.replace(/[\w.-]+/g, (word) => (word.includes(name) || word === namespace ? "" : word));
    return { preview, texts, cause, lines: remedies.map(({ text }) => narrowed(text, annotations, message, name)) };
  });
  const common = new Map(
    [...groupBy(refusals, ({ cause }) => cause)].map(([cause, some]) => [
      cause,
      some[0].lines.map((_, index) => combine([...new Set(some.flatMap(({ lines }) => lines[index] ?? []))])),
    ]),
  );
  return refusals.map(({ preview, texts, cause, lines }) => {
    const message = texts.map((text, index) => text + (common.get(cause)?.[index] ?? lines[index] ?? "")).join("");
    return preview.failure ? { ...preview, failure: { ...preview.failure, message } } : preview;
  });
}

/**
 * Replaces a line that selects a whole kind by another instance's narrower one. It would consent to too much where
 * there are two such children.
 */
function narrowed(line: string, others: readonly string[], message: string, instance: string): string {
  const [, kind, rest] = /^annotate\("(\w+)"(.*)/.exec(line) ?? [];
  if (kind === undefined) return line;
  const names = [...message.matchAll(new RegExp(String.raw`\b${kind}/(?:[\w-]+/)?([\w.-]*\w)`, "g"))];
  const suits = (other: string): boolean => {
    const [, pattern = ""] = /^annotate\("\w+\/([^"]+)"/.exec(other) ?? [];
    return (
      other === `annotate("${kind}/${pattern}"${rest}` &&
      names.every(([, name = ""]) => matchName(pattern, name, instance) !== undefined)
    );
  };
  return (names.length > 0 && others.find(suits)) || line;
}

/** Joins lines of code into one remedy. Returns `undefined` for too many, and for commands, each of which is for one instance. */
function combine(lines: readonly string[]): string | undefined {
  if (lines.length > maxForms || !lines.every((line) => /^(?:annotate|keepClaim)\(/.test(line))) return undefined;
  const parsed = lines.map((line) => {
    const [, carrier, patterns] = /^annotate\((".*"), \{ "slipway\/unmount": "(.*)" \}\);$/.exec(line) ?? [];
    return { line, carrier, patterns };
  });
  return Array.from(
    groupBy(parsed, ({ line, carrier }) => carrier ?? line),
    ([key, some]) =>
      some.length === 1
        ? some[0].line
        : remedy("AllowUnmount", key, `"${some.map(({ patterns }) => patterns).join()}"`),
  ).join(" ");
}
