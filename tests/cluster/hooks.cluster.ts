import { fileURLToPath } from "node:url";
import { hostWithTimers, runSimulatedNode } from "@slipway/apiserver/controllers";
import { main } from "@slipway/cli";
import { connect } from "@slipway/deploy/node";
import { type KubeClient, memberAt } from "@slipway/objects";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type RealCluster, runProgram, startRealCluster } from "../../testbed/src/index.ts";
import { streams } from "../support/dev-run.ts";

const chart = fileURLToPath(new URL("../charts/hooks", import.meta.url));
const toClose: AsyncDisposable[] = [];
let cluster: RealCluster;
let client: KubeClient & AsyncDisposable;

beforeAll(async () => {
  cluster = await startRealCluster();
  toClose.push(cluster);
  client = await connect({ kubeconfig: cluster.kubeconfig, env: {} });
  const host = hostWithTimers({ now: () => new Date(), logError: () => {} });
  toClose.push(client, runSimulatedNode({ client, host, startMs: 50 }));
});
afterAll(async () => {
  for (const each of toClose.reverse()) await each[Symbol.asyncDispose]();
});

const helm = (...args: string[]) => runProgram(cluster.helm, [...args, "--kubeconfig", cluster.kubeconfig]);

/** Resolves to whether it succeeded. With `values`, the rendered chart is its standard input. */
async function slipway(args: readonly string[], values?: string): Promise<boolean> {
  const { host } = streams(chart);
  const readInput = () => helm("template", "shop", chart, "--set", values ?? "");
  const flags = ["--kubeconfig", cluster.kubeconfig, "--set", "shop", "-n", "ours", "--yes"];
  return (await main([...args, ...flags], { ...host, readInput })) === 0;
}

const kinds = ["/ConfigMap", "/Secret", "/ServiceAccount", "/Pod", "batch/Job"];
const uids = new Set<string | undefined>();

/** What the chart has put into a namespace, and whether each object is new since the last look. */
async function contents(namespace: string): Promise<unknown[]> {
  const found: unknown[] = [];
  for (const [group = "", kind = ""] of kinds.map((name) => name.split("/"))) {
    for (const { metadata, data, spec } of (await client.list({ group, version: "v1", kind }, { namespace })).items) {
      const { name = "", uid, deletionTimestamp, ownerReferences } = metadata;
      if (/^(?:slipway|sh\.helm|default$|kube-root)/.test(name) || deletionTimestamp || ownerReferences) continue;
      const containers = memberAt(spec, "containers") ?? memberAt(spec, "template", "spec", "containers");
      const image = /"image":"[^"]*"/.exec(JSON.stringify(containers ?? []))?.[0];
      found.push({ kind, name, data, image, isNew: !uids.has(uid) });
      uids.add(uid);
    }
  }
  return found;
}

test("each step of a release leaves the objects that Helm leaves", async () => {
  for (const name of ["theirs", "ours"]) {
    await client.create({ apiVersion: "v1", kind: "Namespace", metadata: { name } });
    const account = { group: "", version: "v1", kind: "ServiceAccount", namespace: name, name: "default" };
    await expect.poll(() => client.get(account), { timeout: 60_000 }).toBeDefined();
  }
  const upgrade = (values: string, succeeds = true) => ({
    theirs: ["upgrade", "--install", "shop", chart, "--set", values],
    ours: () => slipway(["apply", "-"], values),
    succeeds,
  });
  const steps = [
    upgrade("version=one"),
    upgrade("version=two"),
    { theirs: ["rollback", "shop"], ours: () => slipway(["rollback"]), succeeds: true },
    upgrade("version=three,migrate=exit 1", false),
    upgrade("version=four,smoke=exit 1", false),
    upgrade("version=five"),
    { theirs: ["uninstall", "shop"], ours: () => slipway(["delete"]), succeeds: true },
  ];
  for (const { theirs, ours, succeeds } of steps) {
    const byHelm = helm(...theirs, "-n", "theirs", "--wait").then(
      () => true,
      () => false,
    );
    expect(await Promise.all([byHelm, ours()]), theirs.join(" ")).toEqual([succeeds, succeeds]);
    const expected = await contents("theirs");
    expect(expected).toContainEqual(expect.objectContaining({ name: "keys" }));
    expect(await contents("ours"), theirs.join(" ")).toEqual(expected);
  }
});
