/**
 * Core drops null fields, as cdk8s does, and a server refuses them in typed fields. In free-form values they have a
 * meaning: to Helm, null removes a default of the chart. This file puts those back into custom children.
 */
import type { ApiObject } from "@slipway/core";
import type { JsonObject } from "@slipway/objects";
import type { Kind } from "../author/define-kind.ts";
import { describe } from "./describe.ts";

type Tree = Readonly<Record<string, unknown>>;

/** The names of the null fields that a spec or config has where its schema declares no fields. */
export function freeFormNulls(kind: Kind, given: Readonly<Record<"spec" | "config", JsonObject>>): ReadonlySet<string> {
  if (!JSON.stringify([given.spec, given.config]).includes(":null")) return new Set();
  const { schemas } = describe(kind);
  return new Set([...undeclaredNulls(given.spec, [schemas.spec]), ...undeclaredNulls(given.config, [schemas.config])]);
}

function undeclaredNulls(value: unknown, schemas: readonly unknown[]): string[] {
  if (!isTree(value)) return [];
  const all = schemas.flatMap(alternativesOf);
  if (Array.isArray(value))
    return value.flatMap((item) =>
      undeclaredNulls(
        item,
        all.map(({ items }) => items),
      ),
    );
  if (all.some((schema) => "$ref" in schema)) return [];
  return Object.entries(value).flatMap(([name, member]) => {
    const declared = all.flatMap(({ properties }) => (isTree(properties) ? (properties[name] ?? []) : []));
    if (member === null) return declared.length === 0 ? [name] : [];
    return undeclaredNulls(member, declared.length > 0 ? declared : all.map((each) => each.additionalProperties));
  });
}

function alternativesOf(schema: unknown): Tree[] {
  return isTree(schema) ? [schema, ...[schema.anyOf, schema.oneOf, schema.allOf].flat().flatMap(alternativesOf)] : [];
}

/** Returns a rendered child with the nulls of its construct's spec that have one of `names`, or lie within Helm values. */
export function withNulls(child: JsonObject, objects: readonly ApiObject[], names: ReadonlySet<string>): JsonObject {
  if (!/\..*(?<!\.k8s\.io)\//.test(String(child.apiVersion))) return child;
  const { name, namespace } = (child.metadata ?? {}) as Tree;
  const object = objects.find(
    (each) => each.name === name && each.kind === child.kind && each.metadata.namespace === namespace,
  );
  const isRelease = child.kind === "HelmRelease"; // all of its other fields are typed
  const restore = (rendered: unknown, given: unknown, isInValues: boolean): unknown => {
    if (!isTree(rendered) || !isTree(given)) return rendered;
    if (Array.isArray(rendered)) return rendered.map((item, index) => restore(item, given[index], isInValues));
    const nulls = Object.entries(given).filter(
      ([key, member]) => member === null && (isInValues || (!isRelease && names.has(key))),
    );
    const members = Object.entries(rendered).map(([key, member]) => [
      key,
      restore(member, given[key], isInValues || /^values(?:Object)?$/.test(key)),
    ]);
    return Object.fromEntries([...nulls, ...members]);
  };
  return { ...child, spec: restore(child.spec, object && Reflect.get(object, "props")?.spec, false) as JsonObject };
}

function isTree(value: unknown): value is Tree {
  return typeof value === "object" && value !== null;
}
