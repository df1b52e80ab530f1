import { type Budget, isJsonArray, type JsonValue, requestTooLarge } from "@slipway/objects";

/** Lists whose items are expensive to validate, or are compared with every item of the same or another such list. */
const expensiveLists: ReadonlySet<string> = new Set(
  (
    "admissionReviewVersions claims conditions containers conversionReviewVersions ephemeralContainers initContainers " +
    "limits matchConditions resourceClaims scopes storedVersions tolerations topologySpreadConstraints validationActions " +
    "versions volumeClaimTemplates volumeDevices volumeMounts volumes"
  ).split(" "),
);

/** Free-form fields, which the rules of built-in kinds do not inspect. */
const opaqueFields: ReadonlySet<string> = new Set(["data", "managedFields", "openAPIV3Schema", "parameters"]);

/**
 * The limit for the combined length of all lists with the same name in one object. Real objects have a few dozen items.
 */
const maxItems = 2_000;
const pairsPerStep = 8;

/**
 * Bounds the work of admitting and validating an object of a built-in kind, and charges it to the request.
 *
 * @throws {ApiStatusError} `RequestEntityTooLarge`
 */
export function limitLists(object: JsonValue, budget: Budget): void {
  const counts = new Map<string, number>();
  countItems(object, counts);
  for (const [name, count] of counts) {
    if (count > maxItems) throw requestTooLarge(`the object has ${count} ${name}, and the limit is ${maxItems}`);
    budget.count(count ** 2 / pairsPerStep);
  }
}

function countItems(value: JsonValue, counts: Map<string, number>): void {
  if (typeof value !== "object" || value === null) return;
  if (isJsonArray(value)) {
    for (const item of value) countItems(item, counts);
    return;
  }
  for (const name in value) {
    const member = value[name];
    if (typeof member !== "object" || opaqueFields.has(name)) continue;
    if (isJsonArray(member) && expensiveLists.has(name)) counts.set(name, (counts.get(name) ?? 0) + member.length);
    countItems(member, counts);
  }
}
