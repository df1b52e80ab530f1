import { expect, test } from "vitest";
import { goObject } from "./internal-object.ts";
import { unifiedDiff } from "./unified-diff.ts";

test("of what is alike there is nothing to tell", () => {
  expect(unifiedDiff({ A: 1 }, { A: 1 })).toBe("");
});

test("a pod's spec is shown as Kubernetes' own code has it, three lines around what has changed", () => {
  const specOf = (image: string): ReturnType<typeof goObject> =>
    goObject({ containers: [{ name: "web", image }], hostNetwork: true, securityContext: {} }, "core.PodSpec");
  expect(specOf("a")).toMatchObject({
    Volumes: null,
    Containers: [{ Name: "web", Image: "a", Command: null }],
    SecurityContext: { HostNetwork: true, HostPID: false },
  });
  expect(unifiedDiff(specOf("a"), specOf("b"))).toBe(`@@ -4,7 +4,7 @@
  "Containers": [
   {
    "Name": "web",
-   "Image": "a",
+   "Image": "b",
    "Command": null,
    "Args": null,
    "WorkingDir": "",
`);
});
