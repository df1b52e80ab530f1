import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { ApiObject } from "./api-object.ts";
import { App } from "./app.ts";
import { Chart } from "./chart.ts";
import { Helm } from "./helm.ts";
import { formatHelmTarget, HELM_TARGET_VARIABLE } from "./node/helm-target.ts";

const definition = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "as.example.com" },
};
const script = `#!/bin/sh
case "$*" in *--include-crds*) printf '%s\\n' --- '# Source: c/crds/a.yaml' '${JSON.stringify(definition)}' ;; esac
printf '%s\\n' --- '# Source: c/templates/a.yaml' 'apiVersion: v1' 'kind: ConfigMap' "metadata: {name: in-$3}"
`;

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "slipway-definition-"));
  writeFileSync(join(folder, "helm"), script, { mode: 0o755 });
  writeFileSync(join(folder, "target"), formatHelmTarget({ namespace: "set", kubeVersion: "1.36.0" }));
  vi.stubEnv(HELM_TARGET_VARIABLE, join(folder, "target"));
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

const metadataOf = (app: App): unknown[] => app.compile().map(({ value }) => value.lookup(["metadata"]).toJSON());

test("releases go to their own namespace, their chart's or the set's, and share one definition", {
  tags: "shell",
}, () => {
  const app = new App();
  const props = { chart: "c", helmExecutable: join(folder, "helm") };
  const chart = new Chart(app, "a", { namespace: "chart" });
  new Helm(new Chart(app, "b"), "h", props);
  new Helm(chart, "h", props);
  const own = new Helm(chart, "own", { ...props, namespace: "own" });
  expect(own.apiObjects.map(({ node }) => node.id)).toEqual(["in-own-configmap"]);
  expect(metadataOf(app)).toEqual([
    expect.objectContaining({ name: "as.example.com", annotations: { "helm.sh/resource-policy": "keep" } }),
    { name: "in-chart", namespace: "chart" },
    { name: "in-own", namespace: "own" },
    { name: "in-set" },
  ]);
});

test("a definition that the program has itself wins over the chart's", { tags: "shell" }, () => {
  const app = new App();
  const chart = new Chart(app, "a");
  new Helm(chart, "h", { chart: "c", helmExecutable: join(folder, "helm") });
  new ApiObject(chart, "own", definition);
  expect(metadataOf(app)).toEqual([{ name: "as.example.com" }, { name: "in-set" }]);
});
