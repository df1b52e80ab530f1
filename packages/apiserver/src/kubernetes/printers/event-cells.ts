import type { KubernetesObject } from "@slipway/objects";
import { numberAt, textAt, valueAt } from "@slipway/objects";
import { ageOf } from "../../generic/go/age.ts";
import type { Cells } from "./cells.ts";

/** Returns the first non-empty field. The two Event APIs use different names, such as `message` and `note`. */
const either = (event: KubernetesObject, ...names: readonly string[]): string =>
  names.map((name) => textAt(event, ...name.split("."))).find((text) => text !== "") ?? "";

const first = (event: KubernetesObject): string =>
  either(event, "firstTimestamp", "deprecatedFirstTimestamp", "eventTime");

function last(event: KubernetesObject): string {
  if (valueAt(event, "series") !== undefined) return textAt(event, "series", "lastObservedTime");
  return either(event, "lastTimestamp", "deprecatedLastTimestamp") || first(event);
}

export const eventCells: Cells = {
  "Last Seen": (event, now) => ageOf(last(event), now),
  Type: (event) => textAt(event, "type"),
  Reason: (event) => textAt(event, "reason"),
  Object: (event) => {
    const kind = either(event, "involvedObject.kind", "regarding.kind").toLowerCase();
    const name = either(event, "involvedObject.name", "regarding.name");
    return name === "" ? kind : `${kind}/${name}`;
  },
  Subobject: (event) => either(event, "involvedObject.fieldPath", "regarding.fieldPath"),
  Source: (event) => {
    const component = either(
      event,
      "source.component",
      "deprecatedSource.component",
      "reportingComponent",
      "reportingController",
    );
    const instance = either(event, "source.host", "deprecatedSource.host", "reportingInstance");
    return instance === "" ? component : `${component}, ${instance}`;
  },
  Message: (event) => either(event, "message", "note").trim(),
  "First Seen": (event, now) => ageOf(first(event), now),
  Count: (event) => {
    if (valueAt(event, "series") !== undefined) return numberAt(event, "series", "count") ?? 0;
    return (numberAt(event, "count") ?? numberAt(event, "deprecatedCount") ?? 0) || 1;
  },
};
