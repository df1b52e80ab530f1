import { main } from "@slipway/cli";
import { buildKind } from "@slipway/kinds/build";
import { readLiveInstance } from "@slipway/kinds/controller";
import { textAt } from "@slipway/objects";
import { expect, test } from "vitest";
import { printRendered } from "../../../packages/cli/src/kinds/render-command.ts";
import { streams } from "../../support/dev-run.ts";
import { folder, isReady, refs, startWith } from "../support/operator-cluster.ts";

const module = folder.kind(
  "live.ts",
  `creates: ["configmaps", "secrets"], reads: ["configmaps", "secrets"],
  render(chart, { secret, observed, lookup, list }) {
    const add = (kind, name, more) => new ApiObject(chart, name, { apiVersion: "v1", kind, metadata: { name }, ...more });
    const token = atob(lookup("secrets", "token")?.data.token ?? "");
    const careless = add("ConfigMap", "careless", { data: { generated: secret("a"), token } });
    add("ConfigMap", "echo", { data: observed(careless)?.data ?? {} });
    if (list("configmaps", { selector: "broken" }).length > 0) throw new Error("it is broken");
  }`,
);

test("a live instance is rendered again with what it reads, and without the values of Secrets", async () => {
  await using cluster = await startWith([module]);
  const { client } = cluster;
  const [place, token] = [{ namespace: "default" }, "a-very-real-token"];
  await client.create({
    apiVersion: "v1",
    kind: "Secret",
    metadata: { ...place, name: "token" },
    stringData: { token },
  });
  const echo = await cluster.reach(refs.settings("echo"), (each) => textAt(each, "data", "token") === token);
  await cluster.reach(refs.thing, isReady);
  const kind = await buildKind(module);
  const replay = async (name = "shop") => {
    const { host, stdout } = streams(folder.path);
    const live = await readLiveInstance(kind.definition, { ...place, name }, client, host.interrupted);
    expect(live.runsSameCode).toBe(true);
    await printRendered(kind, [live.instance], { ...live, module }, { output: "yaml" }, host, live.mask);
    return stdout();
  };
  const printed = await replay();
  expect(printed).toContain("token: placeholdertoken");
  expect(printed.match(/^ {2}generated: /gm)).toHaveLength(2);
  expect(printed).not.toContain(token);
  expect(printed).not.toContain(textAt(echo, "data", "generated"));

  await client.create({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { ...place, name: "a", labels: { broken: "" } },
  });
  await expect(replay()).rejects.toThrow(/live\.ts:\d+.*it is broken/);
  await expect(replay("other")).rejects.toThrow("the cluster has no Thing default/other");
});

test("a replay that fails after the values of a Secret were replaced says so", async () => {
  const parses = folder.kind(
    "parses.ts",
    'reads: ["secrets"], render(chart, { lookup }) { JSON.parse(atob(lookup("secrets", "login").data.json)); }',
  );
  await using cluster = await startWith([parses]);
  const metadata = { namespace: "default", name: "login" };
  await cluster.client.create({ apiVersion: "v1", kind: "Secret", metadata, stringData: { json: '{"user":"a"}' } });
  await cluster.reach(refs.thing, isReady);
  const { host, stderr } = streams(folder.path);
  const kubeconfig = folder.write("kubeconfig", cluster.kubeconfig);
  expect(await main(["kinds", "render", parses, "--live", "default/shop", "--kubeconfig", kubeconfig], host)).toBe(1);
  expect(stderr()).toMatch(/placeholders for the values of Secret\/.*login.* the instance says Ready/);
});
