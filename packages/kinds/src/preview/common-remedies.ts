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
/** So many different lines are tried on each instance, so that the time stays linear. */
const maxCompared = 50;

/** Gives the instances that are refused for the same cause the same lines of code, which suit all of them. */
export function withCommonRemedies<Preview extends InstancePreview>(previews: readonly Preview[]): readonly Preview[] {
  const split = previews.map((preview) => ({ preview, ...splitRemedies(preview.failure?.message ?? "") }));
  const offered = new Set(split.flatMap(({ remedies }) => remedies.map(({ text }) => text)));
  const annotations = [...offered].filter((line) => line.startsWith("annotate("));
  const ownLines = split.flatMap(({ preview, remedies }) =>
    remedies.map(({ text }) => ({ text, name: parseInstanceKey(preview.instance).name })),
  );
  const widest = widestLineFinder(ownLines.filter(({ text }) => text.endsWith(";")));
  const refusals = split.map(({ preview, texts, remedies }) => {
    const { name, namespace } = parseInstanceKey(preview.instance);
    const message = texts.join("\n");
    const cause = message.replace(/[\w.-]+/g, (word) => (word.includes(name) || word === namespace ? "" : word));
    return {
      preview,
      texts,
      cause,
      lines: remedies.map(({ text }) => narrowed(widest({ text, name }), annotations, message, name)),
    };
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

/** A line of code, and the name of the instance that it was written for. */
type OwnLine = { readonly text: string; readonly name: string };

/**
 * Returns a function that finds, among the lines that mean the same for an instance, the one that suits the most instances. The instance
 * `web` alone cannot tell whether its child `web-web` is `{name}-web` or `{name}-{name}`.
 */
function widestLineFinder(lines: readonly OwnLine[]): (own: OwnLine) => string {
  const suits = (line: string, { text, name }: OwnLine): boolean =>
    line.replaceAll("{name}", name) === text.replaceAll("{name}", name);
  const ranked = [...new Set(lines.map(({ text }) => text))]
    .slice(0, maxCompared)
    .map((line) => ({ line, count: lines.filter((own) => suits(line, own)).length }))
    .sort((a, b) => b.count - a.count);
  return (own) => ranked.find(({ line }) => suits(line, own))?.line ?? own.text;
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
