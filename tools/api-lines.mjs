// @ts-check
/** Describes what a built checkout offers to programs, one fact per line, so that an addition changes no other line. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";

/** The entries that 8d24727 or c994daa had, and that the package `slipway` does not export. They stay promised. */
const earlyEntries = ["apiserver/host", "core/internal", "core/output-path", "objects/compose", "objects/yaml-reader"];

/**
 * The subpaths that a package exports, each with the file of its declarations.
 *
 * @param {string} folder
 */
function entriesIn(folder) {
  /** @type {{ exports?: Record<string, { types?: string }> }} */
  const { exports = {} } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
  return Object.entries(exports).flatMap(([path, { types }]) =>
    types === undefined ? [] : { path, file: join(folder, types) },
  );
}

/**
 * The exports of every promised entry, and the declarations of all the types that they mention.
 *
 * @param {string} root
 * @returns {Map<string, Set<string>>} the lines of each package
 */
export function exportLines(root) {
  const packages = join(root, "packages");
  // The drop-in's API is that of cdk8s, and its own tests compare the two.
  const names = readdirSync(packages).filter((name) => name !== "cdk8s");
  const exported = new Set(entriesIn(root).map(({ file }) => file));
  const entries = names
    .flatMap((name) =>
      entriesIn(join(packages, name)).map(({ path, file }) => ({ name, specifier: name + path.slice(1), file })),
    )
    .filter(({ specifier, file }) => exported.has(file) || earlyEntries.includes(specifier));
  const program = ts.createProgram(
    entries.map(({ file }) => file),
    { module: ts.ModuleKind.NodeNext, strict: true, types: [] },
  );
  const checker = program.getTypeChecker();
  const lines = new Map(names.map((name) => [name, new Set(/** @type {string[]} */ ([]))]));
  /** @param {ts.Node} node */
  const linesOf = (node) => lines.get(/.*\/packages\/([^/]+)\/dist\//.exec(node.getSourceFile().fileName)?.[1] ?? "");
  /** @param {ts.Symbol} symbol */
  const original = (symbol) => (symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol);

  /** @type {Set<ts.Symbol>} */
  const reached = new Set();
  for (const { name, specifier, file } of entries) {
    const source = program.getSourceFile(file);
    const module = source && checker.getSymbolAtLocation(source);
    if (module === undefined) throw new Error(`${file} is missing. Run npm run build.`);
    for (const symbol of checker.getExportsOfModule(module)) {
      const isType =
        !(original(symbol).flags & ts.SymbolFlags.Value) || symbol.declarations?.some(ts.isTypeOnlyExportDeclaration);
      lines.get(name)?.add(`${symbol.name} is a ${isType ? "type" : "value"} of ${specifier}`);
      reached.add(original(symbol));
    }
  }

  /** @param {ts.Node} node */
  const follow = (node) => {
    const name = ts.isTypeReferenceNode(node) ? node.typeName : ts.isTypeQueryNode(node) ? node.exprName : undefined;
    const symbol = name && checker.getSymbolAtLocation(name);
    if (symbol !== undefined && !(symbol.flags & ts.SymbolFlags.TypeParameter)) reached.add(original(symbol));
    ts.forEachChild(node, follow);
  };
  for (const symbol of reached) {
    for (const declaration of symbol.declarations ?? []) {
      const own = linesOf(declaration);
      if (own === undefined) continue;
      for (const [prefix, node] of partsOf(symbol, declaration, checker)) {
        if (linesOf(node) === undefined) continue;
        own.add(prefix + print(node));
        follow(node);
      }
    }
  }
  return lines;
}

/**
 * Splits a declaration into its members, including inherited ones, or into the alternatives of a union.
 *
 * @param {ts.Symbol} symbol
 * @param {ts.Declaration} declaration
 * @param {ts.TypeChecker} checker
 * @returns {(readonly [prefix: string, node: ts.Node])[]}
 */
function partsOf(symbol, declaration, checker) {
  /** @param {string} infix @param {readonly ts.Node[]} nodes */
  const parts = (infix, nodes) => nodes.map((node) => /** @type {const} */ ([symbol.name + infix, node]));
  if (ts.isTypeAliasDeclaration(declaration)) {
    const { type } = declaration;
    return ts.isUnionTypeNode(type) ? parts(" | ", type.types) : parts(" = ", [type]);
  }
  if (ts.isEnumDeclaration(declaration)) return parts(" | ", declaration.members);
  if (!ts.isInterfaceDeclaration(declaration) && !ts.isClassDeclaration(declaration)) return [["", declaration]];
  const inherited = checker
    .getDeclaredTypeOfSymbol(symbol)
    .getProperties()
    .flatMap(({ declarations = [] }) => declarations);
  const members = [...declaration.members, ...inherited].filter(
    (member) => !(ts.getCombinedModifierFlags(member) & ts.ModifierFlags.Private) && print(member) !== "#private",
  );
  return parts(ts.isClassDeclaration(declaration) ? "#" : ".", members);
}

const printer = ts.createPrinter({ removeComments: true });

/** @param {ts.Node} node */
function print(node) {
  return printer
    .printNode(ts.EmitHint.Unspecified, node, node.getSourceFile())
    .replace(/\s+/g, " ")
    .replace(/^(export )?(declare )?function |\breadonly (?=[\w"]+\??:)|;$/g, "")
    .replace(/^([\w"]+\?: .*) \| undefined$/, "$1");
}
