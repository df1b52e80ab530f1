import { readFile } from "node:fs/promises";
import { resolve } from "node:path";
import type { ReadinessRule, ReadinessRules } from "@slipway/deploy";
import { formatGroupKind, groupOf, isJsonArray, isJsonObject, type JsonObject, SlipwayError } from "@slipway/objects";
import { Option } from "commander";

export function readinessOption(): Option {
  return new Option("--readiness <file>", "YAML file with CEL rules that decide when a kind is ready");
}

/** The expressions of a rule in the order in which they are evaluated, and the state that each one stands for. */
const expressions = [
  ["inProgress", "waiting"],
  ["failed", "failed"],
  ["current", "ready"],
] as const;

/**
 * Reads a list of rules in the format of Flux's `healthCheckExprs`.
 * @throws {SlipwayError} `USAGE` if the file cannot be read or a rule is invalid.
 */
export async function readReadinessRules(path: string | undefined, cwd: string): Promise<ReadinessRules | undefined> {
  if (path === undefined) return undefined;
  const { readYaml } = await import("@slipway/objects/yaml");
  try {
    const rules = readYaml(await readFile(resolve(cwd, path), "utf8"), { source: path });
    if (!isJsonArray(rules) || !rules.every(isJsonObject)) throw new Error("expected a list of rules");
    return new Map(await Promise.all(rules.map(compileRule)));
  } catch (cause) {
    throw new SlipwayError(`${path}: the readiness rules cannot be used`, { code: "USAGE", cause });
  }
}

async function compileRule(rule: JsonObject): Promise<readonly [string, ReadinessRule]> {
  const { apiVersion, kind, current, inProgress: _i, failed: _f, ...unknown } = rule;
  if (typeof apiVersion !== "string" || typeof kind !== "string" || !current || Object.keys(unknown).length > 0) {
    throw new Error("a rule consists of apiVersion, kind and current, and optionally inProgress and failed");
  }
  const { compilePredicate } = await import("@slipway/apiserver/validation");
  const checks = expressions
    .filter(([name]) => rule[name] !== undefined)
    .map(([name, state]) => ({
      state,
      source: String(rule[name]).trim(),
      holds: compilePredicate(String(rule[name])),
    }));
  const decide: ReadinessRule = (object) => {
    // An expression usually fails because a field is not set yet, so a failure is shown but is not final.
    let problem = "";
    for (const { state, source, holds } of checks) {
      const result = holds(object);
      if (result === true) return { state, message: source };
      if (result !== false) problem = ` (${result})`;
    }
    return { state: "waiting", message: `waiting for ${String(current).trim()}${problem}` };
  };
  return [formatGroupKind({ group: groupOf(apiVersion), kind }), decide];
}
