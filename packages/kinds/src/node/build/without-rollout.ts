/** Takes the `rollout` setting out of a bundle. It is stored beside it, because otherwise holding a namespace would make a new revision. */
import type { Plugin } from "rolldown";

interface SyntaxNode {
  readonly type?: string;
  readonly start: number;
  readonly end: number;
  readonly properties?: readonly SyntaxNode[];
  readonly callee?: { readonly name?: string };
  readonly arguments?: readonly SyntaxNode[];
  readonly key?: { readonly name?: string; readonly value?: unknown };
}

/** Blanks `rollout` in the object that defines a kind. Every other character keeps its place, for the source map. */
export function withoutRolloutSettings(mayDefineKind: (file: string, code: string) => boolean): Plugin {
  return {
    name: "without-rollout",
    transform(code, id) {
      // Code that reads the setting back needs it.
      if (
        !mayDefineKind(id, code) ||
        !/\.[cm]?[jt]s$/.test(id) ||
        !code.includes("rollout") ||
        /\.rollout\b/.test(code)
      )
        return null;
      const settings = findSettings(this.parse(code, { lang: id.endsWith("ts") ? "ts" : "js" }));
      const blank = (text: string, [start, end]: Span): string =>
        text.slice(0, start) + text.slice(start, end).replace(/[^\r\n]/g, " ") + text.slice(end);
      return settings.length === 0 ? null : { code: settings.reduce(blank, code), map: null };
    },
  };
}

type Span = readonly [start: number, end: number];

/** The `rollout` of each object that is passed to `defineKind` or looks like a kind, up to the next field or the closing brace. */
function findSettings(node: unknown, isArgument = false): readonly Span[] {
  if (typeof node !== "object" || node === null) return [];
  const { type, properties = [], end, callee, arguments: given } = node as SyntaxNode; // all but the positions are optional
  if (callee?.name === "defineKind") return findSettings(given?.[0], true);
  const names = type === "ObjectExpression" ? properties.map(({ key }) => key?.name ?? key?.value) : [];
  const isKind = isArgument || ["apiVersion", "creates", "render"].every((name) => names.includes(name));
  const index = names.indexOf("rollout");
  const setting = isKind ? properties[index] : undefined;
  if (setting === undefined) return Object.values(node).flatMap((each) => findSettings(each));
  return [[setting.start, properties[index + 1]?.start ?? end - 1]];
}
