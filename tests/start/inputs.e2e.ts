import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { accessSync, chmodSync, constants } from "node:fs";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { basename, delimiter, join, resolve } from "node:path";
import { startTestCluster } from "@slipway/apiserver/testing";
import type { KindStatistics } from "@slipway/kinds/controller";
import { ControllerMetrics } from "@slipway/kinds/probes";
import { readManifests } from "@slipway/objects/yaml";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { createWorkplace, expectSameAsHelm } from "../support/chart-parity.ts";
import { type DevServer, startDevServer } from "../support/dev-server.ts";
import { findProgram } from "../support/find-program.ts";
import { expectGuideToAdopt, expectGuideToLeaveHelm, expectNotesShown } from "../support/leaving-helm.ts";
import {
  expectChartsInstalled,
  expectHangingHookNamed,
  expectMishapsSurvived,
  expectTargetPathsKeptPrivate,
} from "../support/local-charts.ts";

/** In the folder that `SLIPWAY_TOOLS` names, or on the PATH. */
function findTool(name: string): string | undefined {
  const folders = [process.env.SLIPWAY_TOOLS ?? "", ...(process.env.PATH ?? "").split(delimiter)].filter(Boolean);
  return folders
    .map((folder) => resolve(folder, name))
    .find((path) => {
      try {
        accessSync(path, constants.X_OK);
        return true;
      } catch {
        return false;
      }
    });
}

const [someHelm, kustomize = "", cue = ""] = ["helm", "kustomize", "cue"].map(findTool);
const helm =
  someHelm && spawnSync(someHelm, ["version", "--short"], { encoding: "utf8" }).stdout.startsWith("v4") ? someHelm : "";
const missing = (name: string): string => `${name} is neither on the PATH nor in the folder SLIPWAY_TOOLS`;
const configMap = (name: string, rest = ""): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\n${rest}`;

let server: DevServer;
let on: string;
beforeAll(async () => {
  server = await startDevServer("--no-definitions");
  on = `--kubeconfig ${server.kubeconfig}`;
});
afterAll(() => server?.[Symbol.asyncDispose]());

test("plan renders a program's chart for its cluster, and synth does not", async () => {
  await using place = await createWorkplace({});
  await place.write({
    "bin/helm": `#!/bin/sh
[ "$1" = version ] && exec echo v4.2.2
case "$*" in *--dry-run=server*) name=$(basename "$KUBECONFIG") ;; *) name=offline ;; esac
printf '%s\\n' 'Pulled: 127.0.0.1/shop:1' --- '# Source: shop/templates/a.yaml' 'apiVersion: v1' 'kind: ConfigMap' "metadata: {name: $name}"
`,
    "main.mjs": `import { App, Chart, Helm } from "@slipway/core";
const app = new App();
new Helm(new Chart(app, "c"), "h", { chart: "./shop", namespace: "kube-public" });
app.synth();`,
  });
  chmodSync(join(place.folder, "bin/helm"), 0o755);
  expect(await place.pass(`slipway plan main.mjs --set a ${on}`)).toContain("+ ConfigMap/kube-public/kubeconfig");
  expect(await place.pass("slipway synth main.mjs --stdout")).toBe(configMap("offline"));
});

test("a chart with lookup, capabilities and crds leaves what Helm 4 leaves", async ({ skip }) => {
  skip(helm === "", missing("helm 4"));
  await expectSameAsHelm(helm, server.kubeconfig);
});

test("dev --charts works with Helm 4", async ({ skip }) => {
  skip(helm === "", missing("helm 4"));
  await expectChartsInstalled(helm);
});

test("dev --charts survives mishaps with Helm 4", async ({ skip }) => {
  skip(helm === "", missing("helm 4"));
  await expectMishapsSurvived(helm);
});

test("dev --charts names a hook that hangs", async ({ skip }) => {
  skip(helm === "", missing("helm 4"));
  await expectHangingHookNamed(helm);
});

test("dev --charts keeps the values of a targetPath off the command line", async ({ skip }) => {
  skip(helm === "", missing("helm 4"));
  await expectTargetPathsKeptPrivate(helm);
});

test("a chart comes from an archive or a repository, and its errors name the template", async ({ skip }) => {
  skip(helm === "", missing("helm 4"));
  await using place = await createWorkplace({ helm });
  await place.write({
    "chart/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.2.3\n",
    "chart/templates/a.yaml": configMap("{{ .Release.Name }}", 'data:\n  k: {{ required "give k" .Values.k }}\n'),
    "a,b.yaml": "k: text\n",
    "number.yaml": "k: 1\n",
  });
  await place.pass("helm package chart");
  await place.pass("helm repo index .");
  const repository = createServer((request, response) => {
    readFile(join(place.folder, basename(request.url ?? ""))).then(
      (file) => response.end(file),
      () => response.writeHead(404).end(),
    );
  });
  await once(repository.listen(0, "127.0.0.1"), "listening");
  try {
    const url = `http://127.0.0.1:${(repository.address() as AddressInfo).port}`;
    await place.pass(`slipway apply web-1.2.3.tgz --values a,b.yaml --yes ${on}`);
    await place.pass(`slipway diff web --repo ${url} --chart-version 1.2.3 --values a,b.yaml ${on}`);
    expect(await place.pass(`slipway status ${url}/web-1.2.3.tgz --values a,b.yaml ${on}`)).toContain(
      "ConfigMap/default/web",
    );
  } finally {
    repository.close();
  }
  expect((await place.run("slipway check chart")).stdout).toMatch(/^chart\/templates\/a.yaml:6:\d+: error: .*give k/);
  expect((await place.run("slipway check chart --values number.yaml")).stdout).toMatch(/^chart\/templates\/a.yaml:/);
});

test("a kustomization is built, and check names the file of an object", async ({ skip }) => {
  skip(kustomize === "", missing("kustomize"));
  await using place = await createWorkplace({ kustomize });
  await place.write({
    "base/kustomization.yaml": "resources: [settings.yaml]\n",
    "base/settings.yaml": configMap("settings"),
    "eu/kustomization.yaml": "namePrefix: eu-\nresources: [../base]\n",
  });
  expect(await place.pass(`slipway apply eu --yes ${on}`)).toContain("+ ConfigMap/default/eu-settings");
  await place.pass(`slipway delete eu --yes ${on}`);
  await place.write({ "base/settings.yaml": configMap("settings", "date: {}\n") });
  expect((await place.run("slipway check eu")).stdout).toMatch(
    /^base\/settings.yaml:5:1: error: ConfigMap\/eu-settings: date/,
  );
});

test("a CUE package is exported, and its errors keep file and line", async ({ skip }) => {
  skip(cue === "", missing("cue"));
  await using place = await createWorkplace({ cue });
  const schema =
    'package shop\nmaps: [Name=string]: {apiVersion: "v1", kind: "ConfigMap", metadata: name: Name, data: [string]: string}\n';
  await place.write({ "cue-shop/schema.cue": schema, "cue-shop/web.cue": 'package shop\nmaps: site: data: k: "1"\n' });
  expect(await place.pass(`slipway apply cue-shop --yes ${on}`)).toContain("+ ConfigMap/default/site");
  await place.pass(`slipway status cue-shop ${on}`);
  await place.write({ "cue-shop/web.cue": "package shop\nmaps: site: data: k: 1\n" });
  expect((await place.run(`slipway plan cue-shop ${on}`)).text).toMatch(
    /maps\.site\.data\.k: conflicting.*cue-shop\/web\.cue:2:22/,
  );
});

test("the guide takes a release of Helm 4 over, and back to the state before", async ({ skip }) => {
  const kubectl = findTool("kubectl") ?? findProgram("kubectl") ?? "";
  skip(helm === "" || kubectl === "", missing("helm 4 or kubectl"));
  await expectGuideToLeaveHelm({ helm, kubectl }, server.kubeconfig);
});

test("the guide hands a release of Helm 4 to an instance, without a restart", { timeout: 300_000 }, async ({
  skip,
}) => {
  const kubectl = findTool("kubectl") ?? findProgram("kubectl") ?? "";
  skip(helm === "" || kubectl === "", missing("helm 4 or kubectl"));
  await expectGuideToAdopt({ helm, kubectl }, server.kubeconfig);
});

test("a chart's notes are shown without its passwords", async ({ skip }) => {
  skip(helm === "", missing("helm 4"));
  await expectNotesShown(helm, server.kubeconfig);
});

test("the controller's chart has the exported objects, and Helm installs, upgrades and removes it", async ({
  skip,
}) => {
  skip(helm === "", missing("helm 4"));
  await using place = await createWorkplace({ helm });
  const empty = await startTestCluster();
  onTestFinished(() => empty[Symbol.asyncDispose]());
  await place.write({ config: empty.kubeconfig });
  await place.pass("slipway install --kinds --image example.com/slipway:1 --chart chart");
  const objectsOf = async (line: string) =>
    readManifests(await place.pass(line), { source: line })
      .map(({ object }) => object)
      .filter(({ kind }) => kind !== "Namespace")
      .sort((a, b) => `${a.kind}`.localeCompare(`${b.kind}`));
  expect(await objectsOf("helm template controller chart -n slipway-kinds --set replicas=3")).toEqual(
    await objectsOf("slipway install --kinds --image example.com/slipway:1 --replicas 3 --export"),
  );
  await expect(place.pass("helm template controller chart")).rejects.toThrow("Pass -n slipway-kinds");

  const where = "-n slipway-kinds --kubeconfig config";
  await place.pass(`helm install controller chart --create-namespace ${where}`);
  await place.pass(`helm upgrade controller chart --set image=example.com/slipway:2 ${where}`);
  expect(await place.pass(`helm uninstall controller ${where}`)).toContain("kinddefinitions.kinds.slipway");
});

test("promtool accepts the alert rules, and each fires on the controller's metrics", async ({ skip }) => {
  const promtool = findTool("promtool") ?? "";
  skip(promtool === "", missing("promtool"));
  await using place = await createWorkplace({ promtool });
  const rules = await readFile(resolve(import.meta.dirname, "../../packages/install/alerts.yaml"), "utf8");
  const seriesOf = async (kinds?: readonly KindStatistics[]) => {
    const metrics = new ControllerMetrics(() => kinds);
    metrics.onError("a");
    const lines = (await metrics.registry.metrics()).match(/^slipway_.*/gm) ?? [];
    const step = (line: string) => (line.includes("_errors_") && kinds?.[0]?.stalled === 1 ? 1 : 0);
    return lines.map((line) => ({ series: line.split(" ")[0], values: `${line.split(" ")[1]}+${step(line)}x40` }));
  };
  const named = [{ namespace: "team", name: "db", condition: "Stalled", reason: "Waiting" }];
  const kind = { definition: "a", queueLength: 0, instances: new Map() };
  const cases = [
    [await seriesOf([{ ...kind, stalled: 0, phase: "RollingOut" }]), []],
    [
      await seriesOf([{ ...kind, stalled: 1, phase: "Stopped" }]),
      ["RolloutStopped", "InstancesStalled", "PassesFailing"],
    ],
    [await seriesOf([{ ...kind, problems: { named, omitted: 1 } }]), ["InstanceProblem", "ProblemsOmitted"]],
    [await seriesOf([{ ...kind, harmed: ["team/db"], awaitsApproval: true }]), ["InstanceHarmed", "ApprovalWaiting"]],
    [await seriesOf([{ ...kind, isBlocked: true }]), ["ReleaseBlocked"]],
    [await seriesOf(), ["NoLeader"]],
    [[], ["NoLeader"]],
  ] as const;
  const tests = cases.map(([series, alerts]) => ({
    interval: "1m",
    input_series: series,
    promql_expr_test: [
      {
        expr: 'count by (alertname) (ALERTS{alertstate="firing"})',
        eval_time: "30m",
        exp_samples: alerts.map((name) => ({ labels: `{alertname="Slipway${name}"}`, value: 1 })),
      },
    ],
  }));
  await place.write({ "alerts.yaml": rules, "test.json": JSON.stringify({ rule_files: ["alerts.yaml"], tests }) });
  expect(await place.pass("promtool check rules alerts.yaml")).toContain("SUCCESS: 9 rules found");
  expect(await place.pass("promtool test rules test.json")).toContain("SUCCESS");
});
