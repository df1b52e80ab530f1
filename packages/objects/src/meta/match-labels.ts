import { getMember, isJsonArray, isJsonObject, type JsonObject } from "../json/json.ts";

/**
 * Whether a LabelSelector (`matchLabels`, `matchExpressions`) matches the labels. An empty selector matches everything.
 */
export function selectorMatches(selector: JsonObject, labels: JsonObject): boolean {
  const { matchLabels, matchExpressions } = selector;
  if (isJsonObject(matchLabels)) {
    for (const key in matchLabels) if (getMember(labels, key) !== matchLabels[key]) return false;
  }
  return !isJsonArray(matchExpressions) || matchExpressions.every((each) => !isJsonObject(each) || meets(each, labels));
}

function meets({ key, operator, values = [] }: JsonObject, labels: JsonObject): boolean {
  const value = getMember(labels, String(key));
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

/** Whether a LabelSelector has no requirements. */
export function isEmptySelector({ matchLabels = {}, matchExpressions = [] }: JsonObject): boolean {
  return (
    (!isJsonObject(matchLabels) || Object.keys(matchLabels).length === 0) &&
    (!isJsonArray(matchExpressions) || matchExpressions.length === 0)
  );
}
