/** Finds the fields of `render`'s context that a module uses, because some need a newer format. */
import type { Plugin } from "rolldown";

interface SyntaxNode {
  readonly type?: string;
  readonly name?: string;
  readonly key?: SyntaxNode;
  readonly value?: SyntaxNode;
  readonly id?: SyntaxNode | null;
  readonly init?: SyntaxNode | null;
  readonly left?: SyntaxNode;
  readonly argument?: SyntaxNode;
  readonly object?: SyntaxNode;
  readonly property?: SyntaxNode;
  readonly expression?: SyntaxNode;
  readonly callee?: SyntaxNode;
  readonly arguments?: readonly SyntaxNode[];
  readonly params?: readonly SyntaxNode[];
  readonly properties?: readonly SyntaxNode[];
  readonly body?: unknown;
}

/** Stands among the used fields of a value that is passed on as a whole. */
const PASSED_ON = "*";

/** A plugin that finds the used fields during a build. If the context is passed on, any function's parameter may be it. */
export function contextFieldsPlugin(mayDefineKind: (file: string, code: string) => boolean): {
  plugin: Plugin;
  found(): string[];
  /** Whether the module calls `secret` with options. Where that does not show, an older controller fails the render. */
  hasSecretOptions(): boolean;
} {
  const [ofRender, ofAny]: [string[][], string[]] = [[], []];
  let hasOptions = false;
  const plugin: Plugin = {
    name: "context-fields",
    transform(code, id) {
      if (!mayDefineKind(id, code) || !/\.[cm]?[jt]s$/.test(id) || /[\\/]imports[\\/][^\\/]+$/.test(id)) return;
      if (!/\b(?:render|labels|annotations|list|secret)\b/.test(code)) return;
      let program: unknown;
      try {
        program = this.parse(code, { lang: id.endsWith("ts") ? "ts" : "js" });
      } catch {
        return; // the bundler reports it
      }
      visit(program, (node) => {
        hasOptions ||= isSecretWithOptions(node);
        for (const param of node.params ?? []) ofAny.push(...fieldsOf(param, node.body));
        if (nameOf(node.key) !== "render" || node.type !== "Property") return true;
        const { params, body } = node.value ?? {};
        ofRender.push(params === undefined ? [PASSED_ON] : fieldsOf(params[1], body));
        return true;
      });
    },
  };
  const isPassedOn = (): boolean => ofRender.length === 0 || ofRender.flat().includes(PASSED_ON);
  // Modules from before format 4 take a `uid` from other values, and must keep their format. If it is the context's after all,
  // an older controller fails the render.
  const guessed = (): string[] => (isPassedOn() ? ofAny.filter((field) => field !== "uid") : []);
  const found = (): string[] => [...ofRender.flat(), ...guessed()];
  return { plugin, found, hasSecretOptions: () => hasOptions && found().includes("secret") };
}

/** Whether a node calls `secret` with its options. A module's own function of that name must not raise its format. */
function isSecretWithOptions({ callee, arguments: args }: SyntaxNode): boolean {
  if (nameOf(callee?.property ?? callee) !== "secret") return false;
  const names = args?.[1]?.properties?.map(({ key }) => nameOf(key) ?? "") ?? [];
  return names.length > 0 && names.every((name) => ["format", "length", "bytes"].includes(name));
}

/** The fields that `scope` takes from the value that is bound to `pattern`. */
function fieldsOf(pattern: SyntaxNode | null | undefined, scope: unknown, seen: readonly unknown[] = []): string[] {
  if (pattern?.type === "AssignmentPattern") return fieldsOf(pattern.left, scope, seen);
  if (pattern?.type === "ObjectPattern") {
    return (pattern.properties ?? []).flatMap(({ key, argument }) => nameOf(key) ?? fieldsOf(argument, scope, seen));
  }
  if (pattern?.type !== "Identifier" || seen.includes(pattern.name)) return [];
  const isValue = (node: SyntaxNode | null | undefined): boolean =>
    node?.type === "Identifier" ? node.name === pattern.name : isWrapper(node) && isValue(node?.expression);
  const fields: string[] = [];
  visit(scope, (node) => {
    if (isValue(node.object)) fields.push(nameOf(node.property) ?? PASSED_ON);
    else if (isValue(node.init)) fields.push(...fieldsOf(node.id, scope, [...seen, pattern.name]));
    else if (isValue(node)) fields.push(PASSED_ON);
    else return true;
    return false;
  });
  return fields;
}

/** Whether the node is a type assertion or a pair of parentheses. */
function isWrapper(node: SyntaxNode | null | undefined): boolean {
  return /^(?:TS\w+|Parenthesized)Expression$/.test(node?.type ?? "");
}

function nameOf(key: SyntaxNode | undefined): string | undefined {
  return key?.name ?? (typeof key?.value === "string" ? key.value : undefined);
}

/** Walks a syntax tree, and goes into the parts of each node for which `enter` returns `true`. */
function visit(node: unknown, enter: (node: SyntaxNode) => boolean): void {
  if (typeof node !== "object" || node === null || !enter(node)) return;
  for (const part of Object.values(node)) visit(part, enter);
}
