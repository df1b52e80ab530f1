import {
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonValue,
  type KubernetesObject,
  type MutableJsonObject,
  setMember,
} from "@slipway/objects";
import {
  type FieldTree,
  fieldsOf,
  isItem,
  type ManagedFieldsEntry,
  managedFieldsOf,
  stepOfItem,
  treeAt,
} from "@slipway/objects/facts";

export interface PredictOptions {
  /** The entries of `live` whose fields are removed unless `body` or another manager has them. */
  readonly replaced: readonly ManagedFieldsEntry[];
  /** What the server makes of `body` as a new object. It has the defaults inside atomic lists. */
  readonly fresh?: KubernetesObject | undefined;
}

/**
 * Merges `body` into `live` as a forced apply would, for the cases in which the server refuses a dry run. The managed
 * fields show which lists have keys. Nothing is defaulted or validated.
 */
export function predict(
  live: KubernetesObject,
  body: KubernetesObject,
  { replaced, fresh }: PredictOptions,
): KubernetesObject {
  const entries = managedFieldsOf(live);
  const merged = merge(body, {
    live,
    fresh: fresh && { ...fresh, metadata: body.metadata },
    shape: fieldsOf([...entries, ...(fresh === undefined ? [] : managedFieldsOf(fresh))]),
    own: fieldsOf(replaced),
    others: fieldsOf(entries.filter((entry) => !replaced.includes(entry))),
  });
  return { ...(merged as KubernetesObject), apiVersion: live.apiVersion }; // both have the same identity
}

/** The same place in each of the inputs. */
interface Place {
  readonly live: JsonValue | undefined;
  readonly fresh: JsonValue | undefined;
  readonly shape: FieldTree | undefined;
  readonly own: FieldTree | undefined;
  readonly others: FieldTree | undefined;
}

function enter({ live, fresh, shape, own, others }: Place, step: string): Place {
  const inside = (value: JsonValue | undefined): JsonValue | undefined => {
    if (isJsonArray(value)) return value.find((item) => isItem(item, step));
    return isJsonObject(value) ? getMember(value, step.slice(2)) : undefined;
  };
  return {
    live: inside(live),
    fresh: inside(fresh),
    shape: treeAt(shape, [step]),
    own: treeAt(own, [step]),
    others: treeAt(others, [step]),
  };
}

function merge(wanted: JsonValue | undefined, place: Place): JsonValue | undefined {
  const { live, fresh, shape, own, others } = place;
  if (wanted === undefined && own === undefined) return live;
  if ((wanted === undefined && others === undefined) || wanted === null) return undefined;
  const isAtomic = shape !== undefined && Object.keys(shape).length === 0;
  if (!isAtomic && isJsonObject(live) && (wanted === undefined || isJsonObject(wanted))) {
    const merged: MutableJsonObject = {};
    for (const name of Object.keys({ ...live, ...wanted })) {
      const value = merge(wanted && getMember(wanted, name), enter(place, `f:${name}`));
      if (value !== undefined) setMember(merged, name, value);
    }
    return merged;
  }
  if (isJsonArray(live) && (wanted === undefined || isJsonArray(wanted))) {
    const steps = new Set([...(wanted ?? []), ...live].map((item) => stepOfItem(item, shape)));
    if (!steps.has(undefined)) {
      const mergeItem = (step = ""): JsonValue | undefined =>
        merge(
          wanted?.find((item) => isItem(item, step)),
          enter(place, step),
        );
      return Array.from(steps, mergeItem).filter((item) => item !== undefined);
    }
  }
  return wanted === undefined ? live : (fresh ?? wanted);
}
