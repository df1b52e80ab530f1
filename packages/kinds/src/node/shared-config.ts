/** One config serves several kinds. */
import { type JsonObject, SlipwayError, suggest } from "@slipway/objects";
import type { ConfigLocator } from "./build/build-module.ts";
import type { FileFacts } from "./build/file-facts.ts";
import type { BuiltKind } from "./build/index.ts";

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
  return buildWithConfig(
    module,
    (kind) => Object.fromEntries(entries.filter(([key]) => declares(kind, key))),
    facts,
    locate,
  );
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
    const field = `config.${key}`;
    return `${locate === undefined ? "" : `${locate(field)}: `}${field}: unknown field, which no kind declares. ${remedy}`;
  });
  if (problems.length > 0) throw new SlipwayError(problems.join("\n"), { code: "INVALID_KIND" });
}
