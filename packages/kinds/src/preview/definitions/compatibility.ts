import { readRules } from "@slipway/cel";
import {
  diffObjects,
  formatFieldError,
  isJsonObject,
  type JsonObject,
  jsonEquals,
  type KubernetesObject,
  objectAt,
  textAt,
  textsAt,
  withValueAt,
} from "@slipway/objects";
import { applyDefaults, parseStructuralSchema, prune, type StructuralSchema, validate } from "@slipway/objects/schema";
import {
  crdLabel,
  instanceCrd,
  instancesServedBy,
  servedVersions,
  specResolverOf,
} from "../../definition/instance-crd.ts";
import type { KindDefinition, KindSpec } from "../../definition/kind-definition.ts";
import { formatKey, listSome } from "../../definition/names.ts";
import { keywordsTo, parsePath, pathsOf, schemaAt } from "../../schema/field-paths.ts";
import { pruneSpec } from "../../schema/resolve-spec.ts";

/** Whether the stored instances have to be checked before `spec` may replace what the CRD serves. */
export function changesSchema(spec: KindSpec, crd: KubernetesObject): boolean {
  const [before, after] = [crd, instanceCrd(spec, crd)]
    .map(instancesServedBy)
    .map(({ kind, ...rest }) => ({ ...kind, ...rest }));
  return !jsonEquals(before, after);
}

/**
 * Explains why a CRD cannot be changed to serve `spec`. A schema reaches all instances at once, without waves, so it must
 * leave each stored spec valid and as it is. Only new fields may appear, through their defaults, and only fields that
 * have their default may go.
 */
export function findIncompatibility(
  spec: KindSpec,
  crd: KubernetesObject,
  instances: readonly KubernetesObject[],
): { readonly message: string; readonly removesUsedField?: boolean } | undefined {
  const before = instancesServedBy(crd);
  const wanted = instanceCrd(spec, crd);
  const after = instancesServedBy(wanted);
  if (before.kind.kind !== after.kind.kind || before.isNamespaced !== after.isNamespaced) {
    return {
      message: `the kind's name and scope cannot change. Keep them as in the CRD ${crd.metadata.name}, or choose another plural.`,
    };
  }
  const [from, to] = [before.kind.version, after.kind.version];
  if (!servedVersions(wanted).includes(from) && !servedVersions(crd).includes(to) && instances.length > 0) {
    const names = listSome(instances.map(({ metadata }) => formatKey(metadata)));
    return {
      message: `the version cannot change from ${from} to ${to} while instances exist: ${names}. Add "${from}" to formerVersions, so that their manifests keep working.`,
    };
  }
  const next = parseStructuralSchema(after.specSchema, { rules: "lenient" });
  if (next.schema === undefined) return { message: next.problems.join("; ") };
  const check = specCheck(crd, wanted, next.schema);
  const misfits = instances.flatMap((instance) => {
    const misfit = check(objectAt(instance, "spec"));
    return misfit === undefined ? [] : [{ ...misfit, fact: `${formatKey(instance.metadata)}: ${misfit.fact}` }];
  });
  if (misfits.length === 0) return undefined;
  const advice = [...new Set(misfits.map(({ remedy }) => remedy))].join(" ");
  const facts = misfits.map(({ fact }) => fact);
  const message = `the new schema does not fit ${misfits.length} of ${instances.length} instances. ${advice} ${listSome(facts, "; ")}`;
  return { message, removesUsedField: misfits.some(({ isRemoved }) => isRemoved) };
}

const remedies = {
  invalid: "Change them first, or relax the schema: a new field must be optional or have a default.",
  type: "A field's type cannot change: add a new field instead.",
  removed:
    "A field can be removed once every instance leaves it out or has its default. To rename it, list it in renamed.",
  formerName: "Keep the former name in renamed until they use the new one.",
  changed: "Set the field in them first, or keep its default.",
} as const;

interface Misfit {
  readonly fact: string;
  readonly remedy: string;
  readonly isRemoved?: boolean;
}

/**
 * Returns a function that says why a stored spec does not fit. It fits if it stays valid, and the present code would
 * get the same from it.
 */
function specCheck(
  crd: KubernetesObject,
  wanted: KubernetesObject,
  next: StructuralSchema,
): (stored: JsonObject) => Misfit | undefined {
  const rules = readRules(next, "spec");
  const [before, after] = [specResolverOf(crd), specResolverOf(wanted)];
  const { specSchema } = instancesServedBy(wanted);
  const types = parseStructuralSchema(withoutFormats(specSchema), { rules: "lenient" }).schema ?? next;
  const known = before.names.schema;
  return (stored) => {
    const dropped = before.formerNamesInUse(stored).find(({ from }) => !schemaAt(specSchema, parsePath(from)));
    if (dropped !== undefined) {
      return { fact: `spec.${dropped.from} is still used in place of spec.${dropped.to}`, remedy: remedies.formerName };
    }
    const kept = prune(stored, next, { path: "spec" });
    const [difference] = diffObjects(
      { spec: before.resolve(stored) },
      { spec: pruneSpec(after.resolve(stored, known), known) },
    );
    const isLost =
      difference !== undefined &&
      difference.change !== "added" &&
      kept.unknown.some((path) => path.startsWith(difference.path) || difference.path.startsWith(path));
    if (isLost) return { fact: `${difference.path} would be removed`, remedy: remedies.removed, isRemoved: true };
    const filled = applyDefaults(kept.value, next);
    const invalid = validate(filled, next, "spec");
    const [error] = invalid.length > 0 ? invalid : (isJsonObject(filled) && rules?.check(filled).errors) || [];
    // A text that lacks a format is reported as a wrong type too.
    const mistyped =
      invalid.length === 0
        ? undefined
        : validate(filled, types, "spec").find(({ type }) => type === "FieldValueTypeInvalid");
    if (mistyped !== undefined) return { fact: formatFieldError(mistyped), remedy: remedies.type };
    if (error !== undefined) return { fact: formatFieldError(error), remedy: remedies.invalid };
    if (difference === undefined) return undefined;
    const effect = difference.change === "added" ? "would get a new default" : "would get another value";
    return { fact: `${difference.path} ${effect}`, remedy: remedies.changed };
  };
}

function withoutFormats(schema: JsonObject): JsonObject {
  return pathsOf(schema).reduce(
    (rest, path) => withValueAt(rest, [...keywordsTo(schema, path), "format"], undefined),
    schema,
  );
}

export function isForeignCrd(crd: KubernetesObject | undefined): boolean {
  return crd !== undefined && crd.metadata.labels?.[crdLabel] === undefined;
}

/** Returns the refusal for a CRD that has the definition's name and is somebody else's. */
export function findTakenCrd(crd: KubernetesObject | undefined): string | undefined {
  if (!isForeignCrd(crd)) return undefined;
  return `the CRD ${crd?.metadata.name} exists, and was not made from a kind module. To take it over with its instances, or to finish doing so, plan with --adopt. Otherwise choose another plural or group.`;
}

/** Describes a chain of kinds that leads from a definition back to itself through `creates`. */
export function findNestingCycle(definition: KindDefinition, all: readonly KubernetesObject[]): string | undefined {
  const start = definition.metadata.name ?? "";
  const creates = new Map(
    [...all, definition].map((each) => [textAt(each, "metadata", "name"), textsAt(each, "spec", "creates")]),
  );
  const paths = new Map<string, readonly string[]>([[start, [start]]]);
  for (const [name, path] of paths) {
    for (const created of creates.get(name) ?? []) {
      if (created === start)
        return `kinds must not create each other in a circle: ${[...path, start].join(" creates ")}`;
      if (!paths.has(created)) paths.set(created, [...path, created]);
    }
  }
  return undefined;
}
