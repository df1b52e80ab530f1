import { type JsonObject, jsonEquals, objectsAt, textAt } from "@slipway/objects";

/** The fields of a child's record that say what was applied or seen, and stay until a pass has reason to replace them. */
const lastingFields = [
  ...["uid", "generation", "fingerprint", "values", "sharedFields"],
  ...["jobSpec", "jobWork", "isComplete", "completedSpec", "startedConfig", "followedConfig"],
  ...["reported", "outdated", "readiness", "mayCrash", "isLeftBehind", "lastSeen"],
];
/** The fields that tell whether a revision has changed an instance. A field that can change without a write to a child is left out. */
const comparedFields = [
  ...["apiVersion", "kind", "namespace", "name", "order", "isAwaited", "waits", "pendingEdit", "awaitsUndo"],
  ...["prune", "sparesData", "holdsData", "mayHoldData", "awaitsEmpty", "claimStems"],
].concat(lastingFields);

function pick(child: JsonObject, fields: readonly string[]): JsonObject {
  return Object.fromEntries(Object.entries(child).filter(([name]) => fields.includes(name)));
}

/** The fields that stay in the record of a child that a pass does not write. */
export function lastingChildFieldsOf(child: JsonObject): JsonObject {
  return pick(child, [...lastingFields, "upgrade", "failing", "movedAt", "isNewRoute"]);
}

export function haveSameChildren(status: JsonObject, other: JsonObject): boolean {
  const [a, b] = [status, other].map((each) => objectsAt(each, "children").map((child) => pick(child, comparedFields)));
  return jsonEquals(a, b);
}

/** The hash of the spec with which a Job has completed. One with a time to live has that in `jobSpec`. */
export function completedSpecOf(child: JsonObject | undefined): string | undefined {
  return textAt(child, child?.isComplete === true ? "jobSpec" : "completedSpec") || undefined;
}
