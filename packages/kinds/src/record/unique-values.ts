/** The note on a child that lists its marks of `unique`. Each value is written with its key, as `host=shop.example`. */
import { byCodeUnit, formatJson, type JsonObject, type KubernetesObject, objectAt, textsAt } from "@slipway/objects";
import { jsonAnnotationOf } from "../definition/rollout-record.ts";

export const uniqueValuesAnnotation = "slipway/unique";

const format = 1;

/**
 * Notes a child's unique values in its annotation. A note that the render has set by itself is dropped, because it may
 * come from a tenant's spec.
 */
export function withUniqueValues(child: JsonObject, values: readonly string[] = []): JsonObject {
  const metadata = objectAt(child, "metadata");
  const { [uniqueValuesAnnotation]: given, ...others } = objectAt(metadata, "annotations");
  if (values.length === 0 && given === undefined) return child;
  const note = JSON.stringify({ format, values: [...new Set(values)].sort(byCodeUnit) });
  const annotations = values.length === 0 ? others : { ...others, [uniqueValuesAnnotation]: note };
  return { ...child, metadata: { ...metadata, annotations } };
}

/** The unique values that a child's annotation lists. A tenant can write that of a live child, so it never grants a value. */
export function uniqueValuesOf(child: KubernetesObject): readonly string[] {
  if (child.metadata.annotations?.[uniqueValuesAnnotation] === undefined) return [];
  const note = jsonAnnotationOf(child, uniqueValuesAnnotation);
  return note?.format === format ? textsAt(note, "values") : [];
}

function split(value: string): { readonly key: string; readonly text: string } {
  const at = value.indexOf("=");
  return { key: value.slice(0, at), text: value.slice(at + 1) };
}

/** A unique value in words: `the host "shop.example"`. */
export function describeUniqueValue(value: string): string {
  const { key, text } = split(value);
  return `the ${key} "${text}"`;
}

/** Whether the value occurs in the child, and not just as a part of a longer name. One that the author has put together may not. */
export function showsUniqueValue({ metadata, status: _, ...content }: KubernetesObject, value: string): boolean {
  const annotations = Object.entries(metadata.annotations ?? {}).filter(([key]) => !/^slipway\/|^kubectl\./.test(key));
  const sought = formatJson(split(value).text).slice(1, -1).replace(/\W/g, "\\$&");
  const text = formatJson([metadata.name ?? "", annotations, content]);
  return new RegExp(`(?:[^\\w.-]|\\\\n)${sought}(?!\\.?[\\w-])`, "i").test(text);
}

/** Whether an earlier state of a marked child has the value already, without its mark or that of a value which it replaces. */
export function hasUnmarkedValue(earlier: KubernetesObject, marked: KubernetesObject, value: string): boolean {
  const [before, after] = [uniqueValuesOf(earlier), uniqueValuesOf(marked)];
  const replaces = before.some((each) => split(each).key === split(value).key && !after.includes(each));
  return (
    !before.includes(value) && (showsUniqueValue(earlier, value) || !(replaces || showsUniqueValue(marked, value)))
  );
}
