import { expect, test } from "vitest";
import { findOldTemplatePods } from "./old-template.ts";

test.each([
  ["StatefulSet", { rollingUpdate: { partition: 2 } }, { replicas: 3 }, "2"],
  ["StatefulSet", { rollingUpdate: { partition: 2 } }, { replicas: 3, updatedReplicas: 3 }, undefined],
  ["StatefulSet", { rollingUpdate: { partition: 0 } }, { replicas: 3 }, undefined],
  ["DaemonSet", { type: "OnDelete" }, { currentNumberScheduled: 4, updatedNumberScheduled: 1 }, "3"],
])("a %s with %j and %j keeps %s old pods", (kind, updateStrategy, counts, old) => {
  const [metadata, status] = [
    { name: "a", generation: 2 },
    { ...counts, observedGeneration: 2 },
  ];
  const found = findOldTemplatePods({ apiVersion: "apps/v1", kind, metadata, spec: { updateStrategy }, status });
  expect(found).toEqual(old && expect.objectContaining({ old }));
});
