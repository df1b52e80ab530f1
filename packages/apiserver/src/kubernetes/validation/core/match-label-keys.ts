import {
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  listAt,
  textsAt,
  withValueAt,
} from "@slipway/objects";

const operators = { matchLabelKeys: "In", mismatchLabelKeys: "NotIn" };

/** Turns the `matchLabelKeys` and `mismatchLabelKeys` of a new pod into requirements on the values of its own labels. */
export function withLabelKeysMerged(spec: JsonObject, labels: JsonObject): JsonObject {
  const merge = (value: JsonValue): JsonValue => {
    if (isJsonArray(value)) return value.map(merge);
    if (!isJsonObject(value)) return value;
    if (isJsonObject(value.labelSelector)) return mergeTerm(value, labels);
    return Object.fromEntries(Object.entries(value).map(([name, member]) => [name, member && merge(member)]));
  };
  const { affinity, topologySpreadConstraints: constraints } = spec;
  return {
    ...spec,
    ...(affinity ? { affinity: merge(affinity) } : {}),
    ...(constraints ? { topologySpreadConstraints: merge(constraints) } : {}),
  };
}

function mergeTerm(term: JsonObject, labels: JsonObject): JsonObject {
  const added = Object.entries(operators).flatMap(([list, operator]) =>
    textsAt(term, list).flatMap((key) => {
      const value = getMember(labels, key);
      return value === undefined ? [] : [{ key, operator, values: [value] }];
    }),
  );
  const path = ["labelSelector", "matchExpressions"];
  return added.length === 0 ? term : withValueAt(term, path, [...listAt(term, ...path), ...added]);
}
