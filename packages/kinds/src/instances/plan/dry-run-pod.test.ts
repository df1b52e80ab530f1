import { expect, test } from "vitest";
import { dryRunPodOf, isNewPodRefusal } from "./dry-run-pod.ts";

test.each([
  ["memory is 1Gi", undefined, true],
  ["memory is 1Gi", "memory is 768Mi", false],
  ["memory is 1Gi", "[cpu is 2, memory is 1Gi]", false],
  ["[cpu is 2, memory is 1Gi]", "memory is 1Gi", true],
])("the refusal %j after %j is new: %s", (next, live, isNew) => {
  expect(isNewPodRefusal(next, live)).toBe(isNew);
});

test("a claim template gives the pod its volume, in place of one of the same name", () => {
  const spec = {
    template: { spec: { volumes: [{ name: "data", emptyDir: {} }] } },
    volumeClaimTemplates: [{ metadata: { name: "data" } }],
  };
  const pod = dryRunPodOf({ apiVersion: "apps/v1", kind: "StatefulSet", metadata: { name: "db" }, spec });
  expect(pod.spec).toEqual({ volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data-db-0" } }] });
});
