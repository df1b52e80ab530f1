import { type JsonObject, type KubernetesObject, memberAt } from "@slipway/objects";
import { mergeValues } from "@slipway/objects/internal";
import { expect, test } from "vitest";
import { describeUpgrade } from "./chart-changes.ts";
import { findHabits } from "./chart-habits.ts";
import { type Trial, trialRelease } from "./chart-trial.ts";
import { readChartValues } from "./chart-values.ts";
import { Baseline } from "./probe/outline.ts";
import { Prober } from "./probe/prober.ts";
import { warnOfRandomOutput } from "./probe/random-output.ts";
import { warnOfSharedDefaults } from "./probe/shared-defaults.ts";

type Template = (value: (path: string) => string, release: string) => KubernetesObject[];

/** A chart whose template is a function, so that it needs no helm. */
function chartOf(defaults: JsonObject, template: Template, given: JsonObject = {}): Prober {
  const files = new Map([
    ["wiki/Chart.yaml", Buffer.from("apiVersion: v2\nname: wiki\nversion: 1.0.0")],
    ["wiki/values.yaml", Buffer.from(JSON.stringify(defaults))],
  ]);
  const render = (values = given, release = trialRelease) =>
    template((path) => String(memberAt(mergeValues(defaults, values), ...path.split(".")) || ""), release);
  const trial: Trial = async (_, { values, releaseName } = {}) =>
    values?.slipwayBatch ? "a batch needs helm" : { objects: render(values, releaseName), digest: "" };
  const output = { objects: render(), repeated: render(), digest: "" };
  return new Prober({ files, chart: readChartValues(files), trial, given, output });
}

const object = (kind: string, name: string, rest: JsonObject = {}): KubernetesObject => ({
  apiVersion: "v1",
  kind,
  metadata: { name },
  ...rest,
});
const linesOf = async (warnings: Promise<string[]>) => (await warnings).flatMap((each) => each.split("\n  ").slice(1));
let runs = 0;
const random = () => `generated${runs++}`;

test("a random field names every value that replaces its text, and not its neighbours in a file", async () => {
  const chart = chartOf({ host: "", word: "", global: { word: "" } }, (value) => [
    object("Secret", "a", {
      stringData: {
        file: `host=${value("host")}\nword=${value("global.word") || value("word") || random()}`,
        salt: random(),
      },
    }),
    object("Job", random()),
  ]);
  expect(await linesOf(warnOfRandomOutput(chart))).toEqual([
    "Secret/a data.file, changed by word, global.word",
    "Secret/a data.salt",
    "Job/* metadata.name",
  ]);
});

test("no place is left out of a long list", async () => {
  const names = Array.from({ length: 30 }, (_, index) => `map${index}`);
  const chart = chartOf({}, () => names.map((name) => object("ConfigMap", name, { data: { a: random() } })));
  expect(await linesOf(warnOfRandomOutput(chart))).toHaveLength(30);
  expect(await linesOf(findHabits(chart))).toHaveLength(30);
  expect(
    (
      await describeUpgrade(
        chart,
        chartOf({}, () => []),
      )
    ).lines.slice(2),
  ).toHaveLength(30);
});

test("a line that two certificates share by chance is random too", () => {
  const secret = (time: string) => [
    object("Secret", "a", {
      stringData: { crt: `-----BEGIN CERTIFICATE-----\n${time}\n${random()}\n-----END CERTIFICATE-----` },
    }),
  ];
  const baseline = new Baseline({ objects: secret("early"), repeated: secret("early"), digest: "" });
  expect(baseline.changesIn(secret("late"))).toMatchObject([{ field: "data.crt", isRandom: true }]);
});

test("a fixed name is told from the places that have the same text, each with its own values", async () => {
  const chart = chartOf({ account: "wiki", database: "wiki", nameOverride: "" }, (value, release) => [
    object("ServiceAccount", value("nameOverride") || value("account")),
    object("RoleBinding", release, { subjects: [{ name: value("account") }] }),
    object("ConfigMap", release, { data: { database: value("database"), key: "wiki", other: "wikipedia" } }),
    object("Pod", release, { spec: { containers: [{ name: "wiki", image: "wiki" }] } }),
  ]);
  expect(await linesOf(findHabits(chart))).toEqual([
    "ServiceAccount/wiki, changed by account, nameOverride",
    "  same text: RoleBinding/release-name subjects[wiki].name, changed by account",
    "  same text: ConfigMap/release-name data.database, changed by database",
    "  same text: ConfigMap/release-name data.key",
  ]);
});

const portal = (given?: JsonObject) =>
  chartOf(
    { host: "wiki.example", address: "https://wiki.example/" },
    (value, release) => [
      object("Ingress", release, { spec: { rules: [{ host: value("host") }, { host: `${release}.example` }] } }),
      object("Secret", release, { data: { file: btoa(`[web]\nlogin=${value("address")}`) } }),
    ],
    given,
  );

test("a fixed host names every place that has it", async () => {
  expect(await linesOf(findHabits(portal()))).toEqual([
    "wiki.example",
    "  in Ingress/release-name spec.rules[].host, changed by host",
    "  in Secret/release-name data.file, changed by address",
  ]);
});

test("a default host is named while a second value keeps it", async () => {
  expect((await linesOf(findHabits(portal({ host: "own.example" })))).slice(2)).toEqual([
    "wiki.example",
    "  in Secret/release-name data.file, changed by address",
  ]);
  expect(await linesOf(findHabits(portal({ host: "own.example", address: "/" })))).not.toContain("wiki.example");
});

test("a Job that is random is not said to hold the chart's version", async () => {
  const chart = chartOf({}, (_, release) => [
    object("Job", release, { apiVersion: "batch/v1", spec: { template: { spec: { hostname: random() } } } }),
  ]);
  expect(await findHabits(chart)).toEqual([]);
});

test("a default login names its places, its overrides and its copies, unless the author has set it", async () => {
  const defaults = { password: "sesame", global: { password: "" } };
  const template: Template = (value) => [
    object("Secret", "a", { stringData: { admin: value("global.password") || value("password") } }),
    object("ConfigMap", "a", { data: { url: `db://app:${value("password")}@db`, script: "login sesame" } }),
  ];
  expect(await linesOf(warnOfSharedDefaults(chartOf(defaults, template)))).toEqual([
    "Secret/a data.admin, changed by password, global.password",
    "ConfigMap/a data.url, changed by password",
    "  same text: ConfigMap/a data.script",
  ]);
  expect(await warnOfSharedDefaults(chartOf(defaults, template, { password: "mine" }))).toEqual([]);
});

test("a copy of a default names its own value, and a file with several defaults is named once", async () => {
  const chart = chartOf({ user: "guest", password: "guest", pin: "abcd", code: "wxyz" }, (value) => [
    object("Secret", "a", { stringData: { admin: value("password"), conf: `a=${value("pin")}\nb=${value("code")}` } }),
    object("ConfigMap", "a", { data: { USER: value("user") } }),
  ]);
  expect(await linesOf(warnOfSharedDefaults(chart))).toEqual([
    "Secret/a data.admin, changed by password",
    "  same text: ConfigMap/a data.USER, changed by user",
    "Secret/a data.conf, changed by pin, code",
  ]);
});

test("what is gone is named with its places, and without a successor", async () => {
  const before = chartOf({ size: "1Gi", monitor: false, idle: "a" }, (value) => [
    object("PersistentVolumeClaim", "data", { spec: { size: value("size") } }),
    object("StatefulSet", "cache", { spec: { volumeClaimTemplates: null } }),
    ...(value("monitor") ? [object("Service", "metrics")] : []),
  ]);
  const after = chartOf({ disk: { size: "1Gi" } }, (value) => [
    object("PersistentVolumeClaim", "store", { spec: { size: value("disk.size") } }),
  ]);
  expect((await describeUpgrade(before, after)).lines.slice(1)).toEqual([
    "  Values that are gone:",
    "    size; it changed PersistentVolumeClaim/data spec.size",
    "    monitor; it changed Service/metrics",
    "  Objects that are gone:",
    "    PersistentVolumeClaim/data, which has data",
    "    StatefulSet/cache",
    "  Objects that are new:",
    "    PersistentVolumeClaim/store",
    "  Not judged, because these undeclared values change nothing in either trial render:",
    "    idle",
  ]);
});
