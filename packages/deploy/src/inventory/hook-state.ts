import {
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
  memberAt,
  parseJson,
  SlipwayError,
} from "@slipway/objects";
import { type HookEvent, isHookEvent } from "@slipway/objects/facts";
import { newerFormat } from "./newer-format.ts";

/** What the record of a set says about its Helm hooks. It holds no Secret values. */
export interface HookState {
  /** The events whose hooks have yet to succeed. A run that fails or is killed leaves them to the next one. */
  readonly owed: readonly HookEvent[];
  /** A hash of each upgrade hook by its key, because a change to one of them alone is an upgrade too. */
  readonly digests?: JsonObject | undefined;
  /** Absent if the set has no delete hooks. */
  readonly deleteHooks?: "stored" | "unstored" | undefined;
}

const FORMAT = 1;

/** Returns the text for `data.hooks` of the record, or `undefined` if there is nothing to say. */
export function formatHookState({ owed, digests, deleteHooks }: HookState = { owed: [] }): string | undefined {
  if (owed.length === 0 && digests === undefined && deleteHooks === undefined) return undefined;
  return JSON.stringify({ format: FORMAT, owed, digests, deleteHooks });
}

/** @throws {SlipwayError} `INVALID_OBJECT` if it is damaged; `DATA_FORMAT_TOO_NEW` */
export function parseHookState(parent: KubernetesObject): HookState | undefined {
  const text = memberAt(parent, "data", "hooks");
  if (typeof text !== "string") return undefined;
  const value = parseOrNull(text);
  const [format, owed, digests, deleteHooks] = ["format", "owed", "digests", "deleteHooks"].map((name) =>
    memberAt(value, name),
  );
  if (typeof format === "number" && format > FORMAT) throw newerFormat(parent, "data.hooks", format);
  if (format !== FORMAT || !isJsonArray(owed)) {
    const fact = "is damaged. Remove that key, and apply the set again.";
    const { namespace, name } = parent.metadata;
    throw new SlipwayError(`ConfigMap/${namespace}/${name}: the record of the set: data.hooks ${fact}`, {
      code: "INVALID_OBJECT",
    });
  }
  return {
    owed: owed.filter(isHookEvent),
    digests: isJsonObject(digests) ? digests : undefined,
    deleteHooks: deleteHooks === "stored" || deleteHooks === "unstored" ? deleteHooks : undefined,
  };
}

export function parseOrNull(text: string): JsonValue {
  try {
    return parseJson(text);
  } catch {
    return null;
  }
}
