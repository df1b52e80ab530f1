/** A program whose parts come from `slipway`, from the separate packages, and from the drop-in under cdk8s-plus. */
import * as separate from "@slipway/core";
import { deploy } from "@slipway/deploy";
import { ConfigMap } from "cdk8s-plus-33";
import * as whole from "slipway/core";
import { startTestCluster } from "slipway/testing";

const app = new whole.App();
const charts = [new whole.Chart(app, "whole"), new separate.Chart(app, "separate")] as const;
charts[0].addDependency(charts[1]);
for (const chart of charts) {
  const data = { chart: separate.Lazy.any({ produce: () => chart.node.id }) };
  new whole.ApiObject(chart, "whole", { apiVersion: "v1", kind: "ConfigMap", data });
  new separate.ApiObject(chart, "separate", { apiVersion: "v1", kind: "ConfigMap", data });
  new ConfigMap(chart, "plus", { data: { chart: chart.node.id } });
}

const cluster = await startTestCluster();
const compiled = app.compile();
for await (const _ of deploy(compiled, cluster.client, { set: { name: "mixed", namespace: "default" } }));
const { items } = await cluster.client.list({ group: "", version: "v1", kind: "ConfigMap" });
const found = items.filter(({ data }) => /^\{"chart":"(?:whole|separate)"\}$/.test(JSON.stringify(data)));
process.stderr.write(`mixed: ${compiled.length} applied, ${found.length} found\n`);
await cluster[Symbol.asyncDispose]();

app.synth();
