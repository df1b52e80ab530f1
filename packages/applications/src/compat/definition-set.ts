import { Catalog } from "@slipway/apiserver/generic";
import { byCodeUnit, type KubernetesObject } from "@slipway/objects";
import { type Definition, readDefinition } from "../definition.ts";
import { clashesOf, ownerOf } from "../definition-admission.ts";
import type { DefinitionProblems } from "../live-definitions.ts";
import type { ReleaseFlags } from "../release-flags.ts";
import { describedKind } from "./described-kind.ts";

/** @deprecated Use `DefinitionProblems`. */
export type DegradedDefinition = DefinitionProblems;

/** @deprecated Use `kinds` and `refused` of `LiveDefinitions`. */
export interface DefinitionSet {
  readonly kinds: readonly Definition[];
  readonly degraded: readonly DegradedDefinition[];
}

/** @deprecated Use `readDefinition`, or `lintDefinitions` to find conflicts. */
export function buildDefinitionSet(objects: Iterable<KubernetesObject>, flags: ReleaseFlags): DefinitionSet {
  const kinds: Definition[] = [];
  const degraded: DegradedDefinition[] = [];
  const catalog = new Catalog();
  const nameOf = ({ metadata }: KubernetesObject): string => metadata.name ?? "";
  for (const object of [...objects].sort((a, b) => byCodeUnit(nameOf(a), nameOf(b)))) {
    const { definition, problems } = readDefinition(object, flags);
    const clashes = definition === undefined ? [] : clashesOf(definition, catalog);
    if (definition === undefined || clashes.length > 0) {
      degraded.push({ name: nameOf(object), problems: [...problems, ...clashes] });
    } else {
      catalog.offer(ownerOf(definition.name), [describedKind(definition)]);
      kinds.push(definition);
    }
  }
  return { kinds, degraded };
}
