/** All instances share one `render`, whereas the line that a refusal offers is written from one instance's names. */
import { groupBy, remedy, splitRemedies } from "@slipway/objects/facts";
import { parseKey } from "../definition/names.ts";
import { matchName } from "../record/name-patterns.ts";
import type { InstancePreview } from "./instances/preview.ts";

/** More forms than these come from generated names. Each instance then keeps its own line. */
const maxForms = 4;

/** Gives the instances that are refused for the same cause the same lines of code, which suit all of them. */
export function withCommonRemedies<Preview extends InstancePreview>(previews: readonly Preview[]): readonly Preview[] {
  const split = previews.map((preview) => ({ preview, ...splitRemedies(preview.failure?.message ?? "") }));
  const offered = new Set(split.flatMap(({ remedies }) => remedies.map(({ text }) => text)));
  const annotations = [...offered].filter((line) => line.startsWith("annotate("));
  const refusals = split.map(({ preview, texts, remedies }) => {
    const { name, namespace } = parseKey(preview.instance);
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

/** An instance with one StatefulSet selects all of them, which would consent to too much in an instance with two. */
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

/** Returns `undefined` for commands, each of which is for one instance. */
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
