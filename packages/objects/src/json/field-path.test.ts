import { expect, test } from "vitest";
import { itemPath, memberPath } from "./field-path.ts";

test("parts are joined as Kubernetes writes them", () => {
  expect(memberPath(itemPath(memberPath(memberPath("", "spec"), "ports"), 0), "name")).toBe("spec.ports[0].name");
});

test("a path that gets too long keeps both ends, however much is added", () => {
  let path = memberPath("spec", "k".repeat(100_000));
  for (let index = 0; index < 10_000; index++) path = itemPath(path, index);
  expect(path.length).toBeLessThanOrEqual(1_000);
  expect(path).toMatch(/^spec\.kkkk.*….*\[9998\]\[9999\]$/);
});
