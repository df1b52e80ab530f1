/** Compares each export of a release with that of a later checkout. */
import { createRequire } from "node:module";
import { compile } from "../project.ts";
import { declarationsOf, entriesOf } from "./entries.ts";

/** A statement that compiles if the export is kept. It knows the two entries as `Old` and `New`. */
type Probe = { readonly id: string; readonly specifier: string; readonly statement: string };

/** An id is a specifier, followed by the name of an export. */
interface Comparison {
  readonly compared: ReadonlySet<string>;
  /** The types of these exports do not even fit a copy of themselves. */
  readonly incomparable: readonly string[];
  readonly breaks: ReadonlyMap<string, string>;
}

const require = createRequire(import.meta.url);

export function compareExports(release: string, checkout: string): Comparison {
  const later = entriesOf(checkout);
  const gone = new Map<string, string>();
  const probes: Probe[] = [];
  for (const [specifier, before] of entriesOf(release)) {
    if (!before.isOffered) continue;
    const after = later.get(specifier);
    for (const name of before.names) {
      const id = `${specifier} ${name}`;
      const isValue = name in require(before.code);
      if (!after?.names.has(name) || (isValue && !(name in require(after.code)))) gone.set(id, "It is gone.");
      else probes.push(...statementsFor(name, isValue).map((statement) => ({ id, specifier, statement })));
    }
  }
  const comparison = runProbes(probes, release, checkout);
  return { ...comparison, breaks: new Map([...gone, ...comparison.breaks]) };
}

/** A type keeps its members, and takes its earlier values. The control discards the wrong numbers of type arguments. */
function statementsFor(name: string, isValue: boolean): string[] {
  if (isValue) return [`const x: typeof Old.${name} = New.${name};`];
  const types = [name, ...[1, 2, 3].map((count) => `${name}<${Array(count).fill("any")}>`)];
  return types.flatMap((type) => [
    `const x: Record<Exclude<keyof Old.${type}, keyof New.${type}>, 0> = {};`,
    `declare const old: Old.${type}; const x: New.${type} = old;`,
  ]);
}

/** As a control, each probe is also compiled against a second copy of the release. */
function runProbes(probes: readonly Probe[], release: string, checkout: string): Comparison {
  const files = {
    ...declarationsOf(release, "@old", "src/node_modules"),
    ...declarationsOf(release, "@control", "src/node_modules"),
    ...declarationsOf(checkout, "@new", "src/node_modules"),
  };
  for (const [index, { specifier, statement }] of probes.entries()) {
    const from = (scope: string): string => `from "${specifier.replace("slipway", scope)}"`;
    for (const scope of ["new", "control"])
      files[`src/${scope}-${index}.ts`] =
        `import * as Old ${from("old")}; import * as New ${from(scope)}; ${statement}`;
  }
  const errors = new Map(compile(files, checkout).map(({ file, message }) => [file, message]));
  const compared = new Set<string>();
  const breaks = new Map<string, string>();
  for (const [index, { id }] of probes.entries()) {
    if (errors.has(`src/control-${index}.ts`)) continue;
    compared.add(id);
    const error = errors.get(`src/new-${index}.ts`);
    if (error !== undefined) breaks.set(id, error);
  }
  return { compared, incomparable: [...new Set(probes.map(({ id }) => id))].filter((id) => !compared.has(id)), breaks };
}
