import { type Compiled, createValue, type JsonValue, parseApiVersion, sort } from "@slipway/objects/compose";
import { hooksOf } from "./helm-hooks.ts";
import { objectDependencies } from "./object-dependencies.ts";
import { locationOf } from "./origin.ts";
import type { SynthDocument } from "./render.ts";
import { transformerOf } from "./transformer.ts";
import { findChart } from "./tree.ts";

type Mutable<Type> = { -readonly [Name in keyof Type]: Type[Name] };

/**
 * Returns `documents` with their origins in apply order, stably sorted by weight. Helm hooks are set aside.
 *
 * @param keepsLoneHooks return the hooks themselves if there is no object to carry them
 */
export function compileDocuments(
  documents: readonly SynthDocument[],
  instance: string,
  keepsLoneHooks: boolean,
): Compiled[] {
  const objects: { readonly document: SynthDocument; readonly compiled: Mutable<Compiled> }[] = [];
  const setAside: typeof objects = [];
  for (const document of documents) {
    if (document.value === undefined) continue;
    const compiled = compileDocument(document, instance);
    if (hooksOf(document.value).length === 0) objects.push({ document, compiled });
    else setAside.push({ document, compiled });
  }
  const hooks = setAside.map(({ compiled }) => compiled);
  if (keepsLoneHooks && objects.length === 0) return hooks;
  const dependenciesOf = objectDependencies(objects.map(({ document, compiled }) => [document.construct, compiled]));
  for (const { document, compiled } of [...objects, ...setAside]) {
    const dependsOn = dependenciesOf(document.construct);
    if (dependsOn.length > 0) compiled.dependsOn = dependsOn;
  }
  if (hooks.length > 0) for (const { compiled } of objects) compiled.hooks = hooks;
  sort(objects, ({ document }) => kindOf(document.value), "ascending");
  return objects.map(({ compiled }) => compiled);
}

function compileDocument({ value, construct }: SynthDocument, instance: string): Compiled {
  const chart = findChart(construct);
  const component =
    chart === undefined || chart === construct
      ? construct.node.id
      : construct.node.path.slice(chart.node.path === "" ? 0 : chart.node.path.length + 1);
  const compiled = {
    value: createValue(value as JsonValue),
    instance,
    component,
    transformer: transformerOf(construct),
  };
  const location = locationOf(construct);
  return location === undefined ? compiled : { ...compiled, location };
}

function kindOf(value: unknown): { readonly group: string; readonly version: string; readonly kind: string } {
  const { apiVersion, kind } = value as { readonly apiVersion?: unknown; readonly kind?: unknown };
  const { group, version } = parseApiVersion(typeof apiVersion === "string" ? apiVersion : "");
  return { group, version, kind: typeof kind === "string" ? kind : "" };
}
