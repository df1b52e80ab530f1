import {
  ApiStatusError,
  type Budget,
  getMember,
  internalError,
  isJsonArray,
  isJsonObject,
  type JsonPatchError,
  type JsonValue,
  type KubernetesObject,
} from "@slipway/objects";
import type { Review } from "./chain.ts";
import { formOf } from "./matching.ts";

/** Handles objects that webhooks and policies have changed with JSON patches. */

interface ChangedObject {
  /** The changed object, with defaults applied. */
  readonly object: KubernetesObject;
  /** `unknown field "spec.b"` */
  readonly problems: readonly string[];
}

/** @throws {ApiStatusError} `InternalError` if the result can no longer be decoded as its kind */
export function readChanged({ kind, subresource }: Review, changed: JsonValue, budget: Budget): ChangedObject {
  const form = formOf(kind, subresource);
  try {
    const { object, problems, refusal } = form.dialect.readPatched(changed, form, "body");
    if (refusal !== undefined) throw refusal;
    const { lifecycle } = kind.subresources?.find(({ name }) => name === subresource) ?? kind;
    return { object: form === kind ? (lifecycle.fill?.(object, budget) ?? object) : object, problems };
  } catch (error) {
    if (!ApiStatusError.isApiStatusError(error)) throw error;
    throw internalError(error.message, { cause: error });
  }
}

/** Explains why a patch cannot be applied to `object`, using the messages of Go's JSON patch library. */
export function describePatchFailure({ op, pointer = "", message }: JsonPatchError, object: JsonValue): string {
  const [key = "", ...parents] = pointer.split("/").slice(1).reverse();
  if (op === "test") return `testing value ${pointer} failed: test failed`;
  if (op === "remove") {
    return `error in remove for path: '${pointer}': Unable to remove nonexistent key: ${key}: missing value`;
  }
  if (op !== "add") return message;
  const parent = parents.reduceRight<JsonValue | undefined>((found, name) => memberOf(found, name), object);
  if (!isJsonArray(parent)) return `add operation does not apply: doc is missing path: "${pointer}": missing value`;
  return `error in add for path: '${pointer}': Unable to access invalid index: ${key}: invalid index referenced`;
}

function memberOf(value: JsonValue | undefined, name: string): JsonValue | undefined {
  if (isJsonArray(value)) return value[Number(name)];
  return isJsonObject(value) ? getMember(value, name) : undefined;
}
