/** One config serves several kinds. */
import { type JsonObject, SlipwayError, suggest } from "@slipway/objects";
import { listSome } from "../definition/names.ts";
import type { ConfigLocator } from "./build/build-module.ts";
import type { FileFacts } from "./build/file-facts.ts";
import type { BuiltKind } from "./build/index.ts";
import { KindError } from "./build/kind-error.ts";

type Declaring = Pick<BuiltKind, "configKeys">;

/**
 * Builds a module with those keys of `config` that its schema declares.
 *
 * @param facts shared by modules that are built together
 */
export async function buildModule(
  module: string,
  config: JsonObject | undefined,
  facts?: FileFacts,
  locate?: ConfigLocator,
): Promise<BuiltKind> {
  const { buildWithConfig } = await import("./build/build-module.ts");
  const entries = Object.entries(config ?? {});
  let declaring: Declaring = {};
  const configFor = (kind: Declaring): JsonObject => {
    declaring = kind;
    return Object.fromEntries(entries.filter(([key]) => declares(kind, key)));
  };
  return buildWithConfig(module, configFor, facts, locate).catch((error: unknown) => {
    if (!(error instanceof KindError)) throw error;
    const missing = [...(declaring.configKeys ?? [])].filter((key) =>
      error.message.includes(`config.${key}: Required`),
    );
    const hints = describeMistyped(undeclaredKeys(config, [declaring]), missing, locate);
    throw hints.length === 0 ? error : new KindError([...hints, error.message].join("\n"), error.files);
  });
}

/** A mistyped key is left out like another kind's, so the build by itself would say only that the right one is missing. */
function describeMistyped(
  undeclared: readonly string[],
  missing: readonly string[],
  locate?: ConfigLocator,
): readonly string[] {
  if (missing.length === 0 || undeclared.length === 0) return [];
  const hints = undeclared.flatMap((key) => {
    const meant = suggest(key, missing);
    return meant === undefined ? [] : `${describeKey(key, locate)}: unknown field. Did you mean ${meant}?`;
  });
  return hints.length > 0
    ? hints
    : [`the config lacks a key, and has some that this kind does not declare: ${listSome(undeclared)}`];
}

function describeKey(key: string, locate: ConfigLocator | undefined): string {
  const field = `config.${key}`;
  return locate === undefined ? field : `${locate(field)}: ${field}`;
}

function declares({ configKeys = [] }: Declaring, key: string): boolean {
  return configKeys === "any" || configKeys.includes(key);
}

export function undeclaredKeys(config: JsonObject | undefined, kinds: readonly Declaring[]): readonly string[] {
  return Object.keys(config ?? {}).filter((key) => !kinds.some((kind) => declares(kind, key)));
}

/**
 * Refuses the keys of a config that no kind declares.
 * @throws {SlipwayError} `INVALID_KIND` if none of the kinds declares one of the keys.
 */
export function refuseUndeclared(
  config: JsonObject | undefined,
  kinds: readonly Declaring[],
  locate?: ConfigLocator,
): void {
  const problems = undeclaredKeys(config, kinds).map((key) => {
    const meant = suggest(
      key,
      kinds.flatMap(({ configKeys = [] }) => configKeys),
    );
    const remedy = meant === undefined ? "Remove it, or add it to a kind's config schema." : `Did you mean ${meant}?`;
    return `${describeKey(key, locate)}: unknown field, which no kind declares. ${remedy}`;
  });
  if (problems.length > 0) throw new SlipwayError(problems.join("\n"), { code: "INVALID_KIND" });
}
