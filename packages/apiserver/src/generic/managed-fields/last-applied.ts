import {
  getMember,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  lastAppliedAnnotation,
  parseJson,
  sortMembers,
  wireJson,
} from "@slipway/objects";
import { appliedFields } from "./applied-fields.ts";
import { compareFields } from "./compare-fields.ts";
import { type FieldSet, NO_FIELDS, subtractFields } from "./field-set.ts";
import type { FieldType } from "./field-type.ts";
import { describeTypeProblems } from "./type-problems.ts";

/** Where kubectl's client-side apply keeps what it applied last. */

/** Limit of all annotations of an object, in bytes. */
const maxAnnotationBytes = 256 * 1024;

function annotationsOf(object: JsonObject): JsonObject {
  const metadata = getMember(object, "metadata");
  const annotations = isJsonObject(metadata) ? getMember(metadata, "annotations") : undefined;
  return isJsonObject(annotations) ? annotations : {};
}

/** The fields of `live` that still have the values that kubectl's client-side apply gave them. */
export function fieldsStillAsApplied(live: JsonObject, apiVersion: string, type: FieldType): FieldSet {
  const applied = parseObject(getMember(annotationsOf(live), lastAppliedAnnotation));
  if (applied === undefined || getMember(applied, "apiVersion") !== apiVersion) return NO_FIELDS;
  if (describeTypeProblems(applied, type) !== undefined) return NO_FIELDS;
  const { written, removed } = compareFields(applied, live, type);
  return subtractFields(subtractFields(appliedFields(applied, type), written), removed);
}

function parseObject(text: JsonValue | undefined): JsonObject | undefined {
  if (typeof text !== "string") return undefined;
  try {
    const value = parseJson(text);
    return isJsonObject(value) ? value : undefined;
  } catch {
    return undefined; // as if there were no annotation
  }
}

/** `object` with the annotation brought up to date, if it has one, so that client-side apply can go on from it. */
export function withLastApplied(object: JsonObject, applied: JsonObject): JsonObject {
  const annotations = annotationsOf(object);
  if ((getMember(annotations, lastAppliedAnnotation) ?? "") === "") return object;
  const next = { ...annotations, [lastAppliedAnnotation]: `${wireJson(sortMembers(withoutAnnotation(applied)))}\n` };
  const size = Object.entries(next).reduce(
    (sum, [name, value]) => sum + byteLength(name) + byteLength(String(value)),
    0,
  );
  if (size > maxAnnotationBytes) return withoutAnnotation(object);
  return withAnnotations(object, next);
}

function byteLength(text: string): number {
  return new TextEncoder().encode(text).length;
}

function withoutAnnotation(object: JsonObject): JsonObject {
  const annotations = annotationsOf(object);
  if (getMember(annotations, lastAppliedAnnotation) === undefined) return object;
  const { [lastAppliedAnnotation]: _, ...others } = annotations;
  return withAnnotations(object, others);
}

function withAnnotations(object: JsonObject, annotations: JsonObject): JsonObject {
  const metadata = getMember(object, "metadata");
  return { ...object, metadata: { ...(isJsonObject(metadata) ? metadata : {}), annotations } };
}
