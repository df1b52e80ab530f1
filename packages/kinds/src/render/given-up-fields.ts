/**
 * Checks the paths in `slipway/give-up`. With one that can never match, a set fails and names the right one, but a kind
 * would just set the field back.
 */
import { GIVE_UP } from "@slipway/deploy/engine";
import { type KubernetesObject, suggest } from "@slipway/objects";
import { isWithinField } from "@slipway/objects/facts";
import { kubernetesSchema } from "@slipway/objects/kubernetes";
import type { StructuralSchema } from "@slipway/objects/schema";

const value = String.raw`(?:"(?:\\.|[^"\\])*"|-?\d+|true|false)`;
const key = String.raw`[^\s=,[\]]+=${value}`;
/** An item as the server names it, or else the bracket that is none. */
const item = new RegExp(String.raw`\[(?:=${value}|${key}(?:,${key})*)\]|(\[[^\]]*\]?)`, "g");

/**
 * Says so if `slipway/give-up` names an item in a form that cannot match. A field that is not rendered is no problem,
 * because another spec may render it.
 */
export function findGiveUpProblem({ metadata }: KubernetesObject): string | undefined {
  const odd = [...(metadata.annotations?.[GIVE_UP]?.matchAll(item) ?? [])].find(([, bracket]) => bracket)?.[0];
  if (odd === undefined) return undefined;
  return (
    `the annotation ${GIVE_UP} has ${odd}, which names no item. Name an item by its keys, as in containers[name="web"] or ` +
    'ports[port=80,protocol="TCP"]. A list without keys, such as .spec.rules, can be given up only as a whole'
  );
}

/** Says why a server never names this path, or a field below it, for an object with this schema. */
export function whyNoField(path: string, schema: StructuralSchema | undefined, passed = ""): string | undefined {
  if (path === "" || schema?.type === undefined) return undefined;
  const parent = passed || "the object";
  const isAtomic =
    schema.type === "array"
      ? (schema.listType ?? "atomic") === "atomic"
      : schema.type !== "object" || schema.mapType === "atomic";
  if (isAtomic) return `${parent} has one manager as a whole. Give up ${parent}.`;
  if (schema.type === "array") {
    const [step = ""] = path.startsWith("[") ? (path.match(item) ?? []) : [];
    const keys = schema.listType === "set" ? [""] : schema.listMapKeys.toSorted();
    const form = `[${keys.map((name) => `${name}=…`).join()}]`;
    if (step.replaceAll(new RegExp(`=${value}`, "g"), "=…") !== form)
      return `an item of that list is named by its keys. Write ${parent}${form}.`;
    return whyNoField(path.slice(step.length), schema.items, passed + step);
  }
  if (path.startsWith("[")) return `${parent} is no list. Write its member after a dot.`;
  if (path.endsWith(".*")) return `a path has no wildcards. Give up ${passed}${path.slice(0, -2)}.`;
  const name = [...schema.properties.keys()].find((each) => isWithinField(path, `.${each}`));
  // The schema of a custom kind leaves out most of the metadata.
  const field =
    passed === "" && name === "metadata" ? kubernetesSchema("meta.v1.ObjectMeta") : schema.properties.get(name ?? "");
  if (name !== undefined) return whyNoField(path.slice(name.length + 1), field, `${passed}.${name}`);
  if (schema.additionalProperties || schema.preserveUnknownFields || isWithinField(path, ".metadata")) return undefined;
  const [, unknown = ""] = path.split(/[.[]/);
  const meant = suggest(unknown, schema.properties.keys());
  return `${parent} has no field ${JSON.stringify(unknown)}. ${meant ? `Did you mean ${meant}?` : "Correct the path."}`;
}
