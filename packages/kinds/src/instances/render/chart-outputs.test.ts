import { expect, test } from "vitest";
import { object, parent } from "../../../../../tests/support/fake-pass.ts";
import { emptyHookRecord, hookPhaseOwing } from "../../record/hook-record.ts";
import { formatStoredHooks } from "../../record/stored-hooks.ts";
import { compareChartOutputs } from "./chart-outputs.ts";

const record = { ...emptyHookRecord, phase: hookPhaseOwing(["post-upgrade"]) };

test.for<[string, string, object, boolean]>([
  ["helm gives the same", "a=1", {}, false],
  ["helm gives something else for the same input", "a=2", {}, true],
  ["the values have changed", "b=2", {}, false],
  ["another chart has new values too", "a=2 b=1", {}, false],
  ["the instance is edited too", "a=2", { generation: 0 }, false],
  ["the revision changes too", "a=2", { revision: "earlier" }, false],
  ["an upgrade still owes hooks", "a=2", { hooks: formatStoredHooks({ serial: 1, record }, parent.object) }, false],
])("whether a chart's output is postponed if %s", ([, present, more, isPostponed]) => {
  const reconciled = { generation: 1, revision: "one", charts: "a=1", ...more };
  const instance = object("Shop/shop", { status: { reconciled } }, { generation: 1 });
  const pairs = present.split(" ").map((pair) => pair.split("="));
  const fetched = pairs.map(([input, digest]) => ({ question: { sort: "chart", input }, output: { digest } }));
  const outputs = compareChartOutputs(fetched as never, instance, { name: "one" } as never);
  expect(outputs).toMatchObject({ isPostponed, digests: isPostponed ? "a=1" : present });
});
