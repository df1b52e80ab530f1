/** The summary of a release in which a Stack's Store changes, and its Front reads the Store's Secret in several ways. */
import { main } from "@slipway/cli";
import { expect, test } from "vitest";
import { startTestCluster } from "../../packages/cli/src/testing.ts";
import { serve } from "../kube-client/test-server.ts";
import { streams } from "../support/dev-run.ts";
import { kindFolder } from "../support/kind-folder.ts";

const folder = kindFolder();

const kind = (name: string, rights: string, body: string) =>
  folder.numberedKind(
    "kind",
    `kind: "${name}", spec: { type: "object", properties: {} }, ${rights},
    render(chart, { name, secret, lookup }) {
      const add = (apiVersion, kind, metadata, more) => new ApiObject(chart, kind + chart.node.children.length, { apiVersion, kind, metadata, ...more });
      const run = (kind, name, container, annotations, spec) => add("apps/v1", kind, { name, annotations }, { spec: {
        ...spec, selector: { matchLabels: { name } }, template: { metadata: { labels: { name } }, spec: { containers: [
          { name: "main", image: "web:1", resources: { requests: { cpu: "100m" } }, ...container }] } } } });
      ${body}
    }`,
  );

const store = (version: number) =>
  kind(
    "Store",
    'creates: ["secrets", "statefulsets.apps", "deployments.apps", "persistentvolumeclaims"]',
    `add("v1", "Secret", { name }, { stringData: { port: "${version}", host: name + "-database" } });
    run("StatefulSet", name + "-database", { image: "db:${version}", volumeMounts: [{ name: "data", mountPath: "/data" }] }, {}, {
      serviceName: name, replicas: 2,
      volumeClaimTemplates: [{ metadata: { name: "data" }, spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "${version}Gi" } } } }] });
    if (${version} > 1) run("Deployment", "pool-" + secret("pool").toLowerCase());
    if (${version} > 1) add("v1", "Secret", { name: ("pool-" + secret("pool") + "-and-" + secret("more")).toLowerCase() });`,
  );

const front = kind(
  "Front",
  'creates: ["deployments.apps", "secrets"], reads: ["secrets"]',
  `const marked = { "slipway/restart-on-config-change": "true" };
  const reading = (key) => ({ env: [{ name: "A", valueFrom: { secretKeyRef: { name, key } } }] });
  run("Deployment", "marked-" + secret("a").toLowerCase(), reading("port"), marked);
  run("Deployment", "other-key", reading("host"), marked);
  run("Deployment", "unmarked", reading("port"));
  run("Deployment", "looking", { args: [lookup("secrets", name)?.data.port ?? ""] });`,
);

const stack = (hasFront: boolean) =>
  kind(
    "Stack",
    'creates: ["stores.acme.example", "fronts.acme.example"]',
    `const store = add("acme.example/v1", "Store", { name }, { spec: {} });
    if (${hasFront}) add("acme.example/v1", "Front", { name }, { spec: {} }).addDependency(store);`,
  );

test("a plan and its undo name the image on a claim, the restarts of a sibling, new workloads and requests", async () => {
  await using cluster = await startTestCluster({ definitions: [store(1), front, stack(true)] });
  cluster.clock.run();
  await using server = await serve((request) => cluster.server.handle(request));
  const run = async (...args: string[]) => {
    const { host, stdout, stderr } = streams(folder.path);
    expect(await main([...args, "--kubeconfig", server.kubeconfig], host), stdout() + stderr()).toBe(0);
    return stdout().replace(/ +/g, " ");
  };
  const shop = { apiVersion: "acme.example/v1", kind: "Stack", metadata: { name: "shop" }, spec: {} };
  await run("apply", folder.write("shop.json", JSON.stringify(shop)), "--set", "shop", "--yes");
  const asSet = ["--set", "kinds", "--adopt", "--force-conflicts"];
  expect(await run("plan", stack(false), ...asSet)).toContain("Requests: CPU -400m (1 instance)");

  const restarts = [
    " Restarts: StatefulSet/shop-database (1 instance)",
    " Front/shop: Deployment/marked-***, which follows Secret/shop (1 instance)",
    " Front/shop: Deployment/looking, which follows Secret/shop (1 instance)",
  ].join("\n");
  const json = await run("plan", store(2), ...asSet, "-o", "json");
  expect(JSON.parse(json).kinds).toMatchObject([
    { requests: [{ cpuMillis: 100, storageBytes: 2 ** 31 }], moving: [{ newWorkloads: ["Deployment/pool-***"] }] },
  ]);
  const applied = await run("apply", store(2), ...asSet, "--yes");
  expect(applied).toContain("Data: StatefulSet/shop-database: db:1 becomes db:2, so another major version");
  expect(applied).toContain(
    `${restarts}\n New workloads: Deployment/pool-*** (1 instance)\n Requests: CPU +100m, storage +2Gi`,
  );
  const undo = await run("kinds", "undo", "Store", "--dry-run");
  expect(undo).toContain("db:2 becomes db:1");
  expect(undo).toContain(`${restarts}\n Requests: CPU -100m (1 instance)`);
  expect(json + applied + undo).not.toMatch(/(?:pool|-and|marked)-\w/);
  expect(await run("plan", store(3), ...asSet, "-o", "markdown")).toContain("Requests: storage +2Gi (1 instance)");
});
