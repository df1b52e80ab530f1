import { dirname } from "node:path";
import { findErrorsWithExpressions, readCustomSchema } from "@slipway/apiserver/validation";
import type { ChildChecker } from "@slipway/kinds/publish";
import { type JsonObject, parseApiVersion, textAt } from "@slipway/objects";
import { checkObjects, findNearMisses, readKindDefinition } from "@slipway/objects/check";
import { findKind, kubernetesSchema } from "@slipway/objects/kubernetes";
import { parseStructuralSchema } from "@slipway/objects/schema";
import { readManifests } from "@slipway/objects/yaml";
import { findDefinitions } from "../program/find-definitions.ts";
import { importFoldersOf, readImportedDefinitions } from "../program/imported-definitions.ts";

interface CheckedKind {
  readonly module: string;
  readonly files: readonly string[];
  readonly scope: string;
  /** The CRDs of the kinds that it nests. @default only those in files are known */
  readonly nested?: readonly JsonObject[];
}

/** Validates the children of a kind by the server's rules, and by the definitions near its module, each of which is read once. */
export function createChildChecker(
  { module, files, scope, nested = [] }: CheckedKind,
  warn: (message: string) => void,
): ChildChecker {
  const inFolder = memoized((programFolder: string) => [
    ...findDefinitions({ named: [], programFolder }, { readManifests, warn }),
  ]);
  const imported = memoized(
    (child: JsonObject) => readImportedDefinitions(importFoldersOf(module, files), [child], warn),
    typeOf,
  );
  const definitionsOf = (children: readonly JsonObject[]): readonly JsonObject[] => [
    ...nested,
    ...inFolder(dirname(module)),
    ...children.flatMap(imported),
  ];
  const options = { readSchema: memoized(readCustomSchema), findErrors: findErrorsWithExpressions };
  return {
    check(children) {
      const found = checkObjects(children, { ...options, findDefinitions: () => definitionsOf(children) });
      // A name that only resembles a child's may be that of another object.
      const cutOff = findNearMisses(children).flatMap((miss) => {
        const isOfService = children[miss.index]?.kind === "Service";
        if (!isOfService && !/\.(?:key|port|port\.name|port\.number)$/.test(miss.field)) return [];
        return {
          ...miss,
          code: isOfService ? "UNMATCHED_SELECTOR" : "UNMATCHED_REFERENCE",
          severity: "warning",
        } as const;
      });
      // The chart of a namespaced kind puts its namespace on every child.
      return [...found.filter(({ code }) => code !== "UNUSED_NAMESPACE" || scope !== "Namespaced"), ...cutOff];
    },
    schemaOf: memoized((child: JsonObject) => {
      const { group, version } = parseApiVersion(textAt(child, "apiVersion"));
      const builtIn = findKind(group, version, textAt(child, "kind"));
      if (builtIn !== undefined) return kubernetesSchema(builtIn.type);
      const defined = definitionsOf([child])
        .map(readKindDefinition)
        .find((each) => each?.group === group && each.kind === child.kind);
      const schema = defined?.versions.get(version);
      return schema === undefined ? undefined : parseStructuralSchema(schema, { rules: "lenient" }).schema;
    }, typeOf),
  };
}

function typeOf({ apiVersion, kind }: JsonObject): string {
  return `${apiVersion} ${kind}`;
}

function memoized<Input, Result>(
  compute: (input: Input) => Result,
  keyOf = (input: Input): unknown => input,
): (input: Input) => Result {
  const results = new Map<unknown, Result>();
  return (input) => {
    const key = keyOf(input);
    if (!results.has(key)) results.set(key, compute(input));
    return results.get(key) as Result; // set above
  };
}
