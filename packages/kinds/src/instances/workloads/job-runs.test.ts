import { createTarget } from "@slipway/deploy/engine";
import { expect, test } from "vitest";
import { fakePass, object, recordOf, type Scene, withMetadata } from "../../../../../tests/support/fake-pass.ts";
import { isJobDueAgain, recordJobRuns, withPresentLabels } from "./job-runs.ts";

const job = object("Job/migrate");
const target = createTarget(job);
const charts = (digests: string, upgradeJobs = ["migrate"]) => ({ charts: { digests, upgradeJobs } });
const before: Scene = {
  wanted: [job],
  rendered: charts("a"),
  instance: { spec: { image: "a", replicas: 1 } },
  definition: { scale: { specReplicasPath: ".spec.replicas" } },
};
const entry = { ref: target.ref, uid: "" };
const records = [recordOf(job, recordJobRuns(target, entry, fakePass(before)))];
const edit: Scene = { by: ["tenant"], instance: { spec: { image: "b", replicas: 1 } }, rendered: charts("b") };
const revision: Scene = { by: ["revision"], revision: "two" };

test.for<[string, Scene, boolean]>([
  ["a repair", {}, false],
  ["an edit that changes the chart's values", edit, true],
  ["an edit that changes nothing that is rendered", { ...edit, rendered: charts("a") }, false],
  ["a revision that changes another child", { ...revision, wanted: [job, object("ConfigMap/a")] }, true],
  ["a revision that changes nothing that is rendered", revision, false],
  ["a change of scale", { ...edit, instance: { spec: { image: "a", replicas: 2 } } }, false],
  ["a changed lookup", { by: ["reads"], rendered: charts("b") }, false],
  ["an edit whose render is unfinished", { ...edit, cause: { isWholeRender: false } }, false],
  ["a restore", { ...edit, cause: { isFirst: true } }, false],
  ["an edit, if the chart gives it a fixed name", { ...edit, rendered: charts("b", []) }, false],
  ["an edit, if an earlier version has made it", { ...edit, records: [recordOf(job)] }, false],
  ["a revision, if an earlier version has made it", { ...revision, records: [recordOf(job)] }, true],
])("whether a chart's Job that is named by the Helm release's revision runs again after %s", ([, scene, isDue]) => {
  expect(isJobDueAgain(target, job, fakePass({ ...before, records, ...scene }))).toBe(isDue);
});

test("a run stays due until it is applied, and its unrecorded successor is not replaced", () => {
  const pass = fakePass({ ...before, records, ...edit });
  expect(recordJobRuns(target, undefined, pass).upgrade).toBe(records[0]?.upgrade);
  expect(isJobDueAgain(target, withMetadata(job, { uid: "successor" }), pass)).toBe(false);
});

test.for([
  ["only the labels of its pods", { metadata: { labels: { a: "2" } }, spec: { hostname: "a" } }, true],
  ["its pods", { metadata: { labels: { a: "1" } }, spec: { hostname: "b" } }, false],
] as const)("whether a Job that was cleaned up still counts as done if %s change", ([, template, isDone]) => {
  const jobOf = (each: object) => createTarget(object("Job/migrate", { spec: { template: each } }));
  const runsOf = (each: object) => recordJobRuns(jobOf(each), { ...entry, jobSpec: "any" }, fakePass());
  const ran = runsOf({ metadata: { labels: { a: "1" } }, spec: { hostname: "a" } });
  const found = withPresentLabels({ ...entry, ...ran }, jobOf(template), fakePass({ records: [recordOf(job, ran)] }));
  expect(found?.jobSpec === runsOf(template).jobSpec).toBe(isDone);
});
