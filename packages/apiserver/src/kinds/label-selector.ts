import { isJsonArray, isJsonObject, type JsonObject, type JsonValue } from "@slipway/objects";

/**
 * Whether a LabelSelector (`matchLabels`, `matchExpressions`) matches the labels. An empty selector matches everything.
 */
export function selectorMatches(selector: JsonObject, labels: Readonly<Record<string, string>>): boolean {
  const { matchLabels = {}, matchExpressions = [] } = selector;
  return (
    Object.entries(isJsonObject(matchLabels) ? matchLabels : {}).every(
      ([key, value]) => value === labelOf(labels, key),
    ) &&
    (isJsonArray(matchExpressions) ? matchExpressions : [])
      .filter(isJsonObject)
      .every((requirement) => meets(requirement, labels))
  );
}

function meets({ key, operator, values = [] }: JsonObject, labels: Readonly<Record<string, string>>): boolean {
  const value: JsonValue | undefined = labelOf(labels, String(key));
  const isListed = value !== undefined && isJsonArray(values) && values.includes(value);
  switch (operator) {
    case "In":
      return isListed;
    case "NotIn":
      return !isListed;
    case "Exists":
      return value !== undefined;
    default:
      return value === undefined;
  }
}

/** A label may be called `constructor`. */
function labelOf(labels: Readonly<Record<string, string>>, key: string): string | undefined {
  return Object.hasOwn(labels, key) ? labels[key] : undefined;
}

export function isEmptySelector({ matchLabels = {}, matchExpressions = [] }: JsonObject): boolean {
  return (
    (!isJsonObject(matchLabels) || Object.keys(matchLabels).length === 0) &&
    (!isJsonArray(matchExpressions) || matchExpressions.length === 0)
  );
}
