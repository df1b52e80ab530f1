import type { FieldError, JsonObject } from "@slipway/objects";
import { type CustomObject, ObjectChecker, type ObjectProblem } from "@slipway/objects/check";
import { type DefinitionPlaces, findDefinitions } from "../program/find-definitions.ts";
import { readListedDefinitions } from "./listed-definitions.ts";
import * as loadNow from "./load-now.ts";

export interface CheckerOptions {
  readonly places: readonly DefinitionPlaces[];
  /** Definitions that take precedence over those in `places`. @default none */
  readonly definitions?: readonly JsonObject[];
  warn(message: string): void;
  /** @default all errors are reported */
  readonly isWanted?: (error: FieldError) => boolean;
  /** @default each is loaded when an object first needs it */
  readonly libraries?: Pick<typeof loadNow, "loadBuiltInValidation" | "loadValidation" | "loadYaml">;
  /** Reads the KindDefinitions in `places`. @default its library is loaded when the first is found */
  readonly crdOfKind?: ((definition: JsonObject) => JsonObject | undefined) | undefined;
}

/** A checker with the API server's own rules. It reads definitions only when an object needs them. */
export function createChecker({
  places,
  definitions = [],
  warn,
  isWanted = () => true,
  libraries = loadNow,
  crdOfKind = (definition) => loadNow.loadKindDefinitions().crdOfKind(definition),
}: CheckerOptions): ObjectChecker {
  const { loadBuiltInValidation, loadValidation, loadYaml } = libraries;
  let builtIn: ReturnType<typeof loadBuiltInValidation> | undefined;
  return new ObjectChecker({
    readSchema: (schema) => loadValidation().readCustomSchema(schema),
    findErrors: (object, kind) => {
      builtIn ??= loadBuiltInValidation();
      const find = builtIn.holdExpressions(kind)
        ? loadValidation().findErrorsWithExpressions
        : builtIn.findBuiltInErrors;
      return find(object, kind).filter(isWanted);
    },
    findDefinitions: () => [
      ...definitions,
      ...places.flatMap((each) => [
        ...findDefinitions(each, { readManifests: loadYaml().readManifests, warn, crdOfKind }),
      ]),
    ],
  });
}

export interface Findings {
  readonly problems: readonly ObjectProblem[];
  readonly custom: readonly CustomObject[];
  /** The indexes of the objects whose definition only a `cdk8s.yaml` lists. */
  readonly listed: ReadonlySet<number>;
}

/**
 * Finishes a checker, and validates what it has no definition for against the CRDs that a `cdk8s.yaml` imports. Those may
 * be older than the cluster's, so what they find is a warning.
 */
export function finishChecks(checker: ObjectChecker, options: CheckerOptions): Findings {
  const { places, warn, libraries = loadNow } = options;
  const problems = checker.finish();
  const custom = checker.customObjects();
  const unknown = custom.filter(({ defined }) => defined === undefined);
  const folders = unknown.length === 0 ? [] : places.flatMap(({ programFolder }) => programFolder ?? []);
  const definitions = folders.flatMap((folder) => readListedDefinitions(folder, libraries.loadYaml(), warn));
  if (definitions.length === 0) return { problems, custom, listed: new Set() };

  const second = createChecker({ ...options, places: [], definitions });
  for (const { object } of unknown) second.add(object);
  const found = second.finish().map((each) => ({ ...each, index: unknown[each.index]?.index ?? 0 }));
  const kinds = new Map(second.customObjects().flatMap(({ object, defined }) => (defined ? [[object, defined]] : [])));
  const listed = new Set(unknown.filter(({ object }) => kinds.has(object)).map(({ index }) => index));
  const kept = problems.filter(({ code, index }) => code !== "UNKNOWN_KIND" || !listed.has(index));
  const keyOf = ({ index, code, field }: ObjectProblem): string => `${index} ${code} ${field}`;
  const known = new Set(kept.map(keyOf));
  const added = found
    .filter((each) => !known.has(keyOf(each)))
    .map((each): ObjectProblem => ({ ...each, severity: "warning" }));
  return {
    problems: [...kept, ...added].sort((a, b) => a.index - b.index),
    custom: custom.map((each) => ({ ...each, defined: each.defined ?? kinds.get(each.object) })),
    listed,
  };
}
