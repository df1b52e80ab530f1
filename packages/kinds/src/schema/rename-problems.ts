import { type JsonObject, objectsAt, textAt, textsAt } from "@slipway/objects";
import { commonParent, formatPath, isWithin, type Path, parsePath, pathsOf, schemaAt } from "./field-paths.ts";
import type { Rename } from "./served-schema.ts";

/**
 * Checks the setting `renamed` against the schema of the spec.
 *
 * @param scaled the field that the `scale` subresource writes
 */
export function findRenameProblems(renamed: readonly Rename[], schema: JsonObject, scaled?: Path): string[] {
  return renamed.flatMap((rename) => {
    const [from, to] = [parsePath(rename.from), parsePath(rename.to)];
    const problem =
      findPathProblem(from, to, schema, renamed) ??
      findRequiredNeighbour(from, to, schema, renamed) ??
      findRuleProblem(from, to, schema) ??
      (scaled !== undefined && isWithin(scaled, to)
        ? `scale uses spec.${formatPath(scaled)}, and would not see the former name. Remove scale until the former name is dropped.`
        : undefined);
    return problem === undefined ? [] : [`renamed.${rename.from}: ${problem}`];
  });
}

function findPathProblem(from: Path, to: Path, schema: JsonObject, all: readonly Rename[]): string | undefined {
  if ([from, to].some((path) => path.at(-1) === "*" || path.some((step) => step === "" || /[[\]]/.test(step)))) {
    return 'write both names as paths below spec, such as "storage.size" or "ports[*].number".';
  }
  if (schemaAt(schema, to) === undefined) {
    return `the schema has no field spec.${formatPath(to)}. Write the former name first, and then the present one.`;
  }
  if (schemaAt(schema, from) !== undefined) return "the schema still has this field. Remove it there.";
  const { length } = commonParent(from, to);
  if ([...from.slice(length), ...to.slice(length)].includes("*")) {
    return "a field cannot move into or out of a list or a map. Add a new field instead.";
  }
  const outer = all.find(
    (other) => from.length > parsePath(other.from).length && isWithin(from, parsePath(other.from)),
  );
  if (outer !== undefined) {
    const path = [...parsePath(outer.to), ...from.slice(parsePath(outer.from).length)];
    return `${outer.from} is renamed too. Write this name as ${formatPath(path)}.`;
  }
  if (isWithin(from, to)) return "a field cannot take the place of its parent. Choose another name.";
  const left = all
    .map((other) => parsePath(other.to))
    .find((object) => object.length > length && object.length < to.length && isWithin(to, object));
  if (left !== undefined)
    return `a field cannot move into ${formatPath(left)} while that is renamed. Do one after the other.`;
  const blocked = from
    .map((_, index) => from.slice(0, index))
    .find((path) => {
      const parent = path.length < length ? undefined : schemaAt(schema, path);
      return parent !== undefined && (parent.type !== "object" || parent.additionalProperties !== undefined);
    });
  return (
    blocked &&
    `spec.${formatPath(blocked)} is no object with fields, and a field's type cannot change. Add a new field instead.`
  );
}

/** Finds a required field in a renamed field's new parents. A manifest with the former name lacks those parents, and so that field. */
function findRequiredNeighbour(from: Path, to: Path, schema: JsonObject, all: readonly Rename[]): string | undefined {
  for (let depth = commonParent(from, to).length + 1; depth < to.length; depth++) {
    const parent = to.slice(0, depth);
    const above = schemaAt(schema, parent.slice(0, -1));
    if (schemaAt(schema, parent)?.default !== undefined || textsAt(above, "required").includes(to[depth - 1] ?? ""))
      continue;
    const missing = textsAt(schemaAt(schema, parent), "required")
      .map((name) => [...parent, name])
      .find(
        (path) =>
          schemaAt(schema, path)?.default === undefined && !all.some((each) => isWithin(parsePath(each.to), path)),
      );
    if (missing !== undefined) {
      return `a spec with this name would lack spec.${formatPath(missing)}. Make that optional, or give it a default.`;
    }
  }
  return undefined;
}

function findRuleProblem(from: Path, to: Path, schema: JsonObject): string | undefined {
  const shared = commonParent(from, to).length;
  for (const place of [[], ...pathsOf(schema)]) {
    const where = formatPath(["spec", ...place]);
    for (const each of objectsAt(schemaAt(schema, place), "x-kubernetes-validations")) {
      const rule = textAt(each, "rule");
      const code = rule.replace(/"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'/g, '""');
      const isTransition = /\boldSelf\b/.test(code);
      const isUsed = isWithin(place, to)
        ? isTransition
        : isWithin(to, place) && usesField(code, to.slice(place.length), shared - place.length);
      if (!isUsed) continue;
      const effect = isTransition ? "could be bypassed under the other name" : "would not see the former name";
      return `the rule ${JSON.stringify(rule)} of ${where} uses this field, and ${effect}. Keep the name, or remove the rule.`;
    }
  }
  return undefined;
}

/**
 * Whether a CEL rule may depend on the field at `path` below `self`. It errs on the side of yes.
 *
 * @param shared how many steps of the path the former name has too
 */
function usesField(code: string, path: Path, shared: number): boolean {
  const namesIn = (text: string): string[] =>
    [...text.matchAll(/\.\s*\??\s*(\w+)\b(?!\s*\()/g)].map(([, name = ""]) => unescapeName(name));
  return [...code.matchAll(/\b(self|oldSelf)\b((?:\s*\.\s*\??\s*\w+\b(?!\s*\())*)/g)].some(
    ([, variable, tail = ""]) => {
      const selected = namesIn(tail).map((name, index) => (path[index] === "*" ? "*" : name));
      if (isWithin(selected, path)) return true;
      if (!isWithin(path, selected)) return false;
      // The rule has a parent of the field as a whole: to compare it, or to go through its items.
      const isCompared = /[=!]=\s*(?:self|oldSelf)\b/.test(code) && !path.slice(selected.length).includes("*");
      return (
        variable === "oldSelf" || isCompared || selected.length > shared || namesIn(code).includes(path.at(-1) ?? "")
      );
    },
  );
}

/** Undoes the escapes for keywords and punctuation with which Kubernetes spells a field in CEL. */
function unescapeName(name: string): string {
  const signs: Readonly<Record<string, string>> = { underscores: "__", dot: ".", dash: "-", slash: "/" };
  return name.replace(/__([a-z]+)__/g, (_, word: string) => signs[word] ?? word);
}
