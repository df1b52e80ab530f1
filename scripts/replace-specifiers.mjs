// @ts-check
import { parseSync, Visitor } from "rolldown/utils";

/** Functions whose first argument names a module. `resolve` is that of `require` or of `import.meta`. */
const loaders = /(?:^|\.)(?:require|resolve|loadNow)$|^createRequire\(/;

/**
 * Replaces the `@slipway/*` specifiers that a module or a declaration file loads. Comments and other strings stay.
 *
 * @param {string} file
 * @param {string} code
 * @param {(specifier: string) => string} replace
 * @returns {string}
 */
export function replaceSpecifiers(file, code, replace) {
  if (!code.includes('"@slipway/')) return code;
  const { program, errors } = parseSync(file, code);
  if (errors.length > 0) throw new Error(`${file}: ${errors[0]?.message}`);
  /** @type {{ start: number, end: number, value: string }[]} */
  const found = [];
  /** @param {{ start: number, end: number, value?: unknown } | null | undefined} node */
  const add = (node) => {
    if (typeof node?.value === "string" && node.value.startsWith("@slipway/"))
      found.push({ ...node, value: node.value });
  };
  new Visitor({
    ImportDeclaration: ({ source }) => add(source),
    ImportExpression: ({ source }) => add(source),
    ExportAllDeclaration: ({ source }) => add(source),
    ExportNamedDeclaration: ({ source }) => add(source),
    TSImportType: ({ source }) => add(source),
    CallExpression({ callee, arguments: [first] }) {
      if (loaders.test(code.slice(callee.start, callee.end))) add(first);
    },
  }).visit(program);
  return found
    .sort((a, b) => b.start - a.start)
    .reduce(
      (text, { start, end, value }) => text.slice(0, start) + JSON.stringify(replace(value)) + text.slice(end),
      code,
    );
}
