import { expect, test } from "vitest";
import { instanceProblemsOf } from "../../controller/definitions/instance-problems.ts";
import { ControllerMetrics } from "./metrics.ts";

test("the metrics name 100 instances, and one tenant's many do not hide another's", async () => {
  const many = Array.from({ length: 150 }, (_, at) => ({
    key: `a/${at}`,
    namespace: "a",
    reason: "Waiting",
    isStalled: true,
  }));
  const well = { key: "z/web", namespace: "z", reason: "Ready", isStalled: false };
  let all = [...many, well, { ...well, key: "z/db", failing: [{ condition: "Backup", reason: "Failed" }] }];
  const { registry } = new ControllerMetrics(() => [
    { definition: "d", queueLength: 0, instances: new Map(), problems: instanceProblemsOf(all) },
  ]);
  const text = await registry.metrics();
  expect(text.match(/^slipway_kinds_instance_problem\{/gm)).toHaveLength(100);
  expect(text).toContain('{definition="d",namespace="z",name="db",condition="Backup",reason="Failed"} 1');
  expect(text).toContain('slipway_kinds_instance_problems_omitted{definition="d"} 51');
  all = [well];
  expect(await registry.metrics()).not.toContain("slipway_kinds_instance_problem{");
});
