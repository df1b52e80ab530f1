/** Classes in `creates`, `reads`, `holdsData`, `lookup` and `list`. */
import { cpSync } from "node:fs";
import { join } from "node:path";
import { buildKind } from "@slipway/kinds/build";
import { objectsAt, textAt, textsAt } from "@slipway/objects";
import { beforeAll, expect, test } from "vitest";
import { main } from "../../../packages/cli/src/main.ts";
import { renderKind, startTestCluster } from "../../../packages/cli/src/testing.ts";
import { serve } from "../../kube-client/test-server.ts";
import { streams } from "../../support/dev-run.ts";
import { folder, isReady, refs, storeCrd } from "../support/operator-cluster.ts";

const [v1] = storeCrd.spec.versions;
const crdOf = (kind: string, plural?: string) => ({
  ...storeCrd,
  metadata: { name: `${plural}.operator.example` },
  spec: { ...storeCrd.spec, names: { kind, plural }, versions: [{ ...v1 }, { ...v1, name: "v2", storage: false }] },
});
const mice = crdOf("Mouse", "mice");

const head = [
  'import { Deployment, StatefulSet } from "./imports/apps-v1.ts";',
  'import { CronJob } from "./imports/batch-v1.ts";',
  'import { ConfigMap, Endpoints, Namespace, Secret } from "./imports/core-v1.ts";',
  'import { Memcached } from "./imports/memcached.ts";',
  'import { Mouse, Star } from "./imports/operator-example-v1.ts";',
  'class KubeIngress extends ApiObject { static GVK = { apiVersion: "networking.k8s.io/v1", kind: "Ingress" }; }',
  'class Earlier extends ApiObject { constructor(scope, id) { super(scope, id, { apiVersion: "v1", kind: "Endpoints" }); } }',
].join(" ");
let count = 0;
const moduleWith = (members: string) => folder.kind(`classes-${count++}.ts`, members, head);

beforeAll(async () => {
  cpSync(join(import.meta.dirname, "../../../examples/platform/kinds/imports"), join(folder.path, "imports"), {
    recursive: true,
  });
  const crds = folder.write(
    "crds.yaml",
    [mice, crdOf("Star", "*")].map((each) => JSON.stringify(each)).join("\n---\n"),
  );
  expect(await main(["import", crds], streams(folder.path).host)).toBe(0);
});

test("classes build the same definition and rights as their names", async () => {
  const build = async (mouse: string, endpoints: string, namespace: string, secret: string) => {
    const { definition, objects } = await buildKind(
      moduleWith(`creates: [${mouse}, ${endpoints}, { resource: ${namespace}, scope: "Cluster" }], holdsData: [${mouse}],
        reads: [${namespace}, { resource: ${secret}, namespace: "platform" }]`),
    );
    return [{ ...definition.spec, bundle: "", sourceMap: "" }, ...objects.slice(0, -1)];
  };
  expect(await build("Mouse", "Endpoints", "Namespace", "Secret")).toEqual(
    await build('"mice.operator.example"', '"endpoints"', '"namespaces"', '"secrets"'),
  );
});

test.for([
  { members: "creates: [Deployment]", verbs: ["create"] },
  { members: 'creates: [CronJob, "statefulsets.apps"]', verbs: ["create"] },
  { members: "creates: [class extends StatefulSet {}]", verbs: ["create", "delete"] },
  { members: 'creates: [Secret, "statefulsets.apps"], reads: [StatefulSet]', verbs: [] },
])("$members brings $verbs on pods", async ({ members, verbs }) => {
  const rules = (await buildKind(moduleWith(members))).objects.flatMap((each) => objectsAt(each, "rules"));
  expect(rules.filter((rule) => textsAt(rule, "resources").includes("pods")).flatMap((rule) => rule.verbs)).toEqual(
    verbs,
  );
});

test.for([
  { members: "creates: [KubeIngress]", says: /creates: the class of Ingress .* Write "ingresses.networking.k8s.io"/ },
  {
    members: 'reads: [{ resource: Earlier, namespace: "a" }]',
    says: /:5: reads: .* Write "endpoints", or run slipway import/,
  },
  { members: "creates: [Star]", says: /the class of Star does not name its resource/ },
  { members: "creates: [Memcached]", says: /creates: a Helm chart .* Name the resource of each object/ },
  { members: "creates: Secret", says: /creates: must be a list. Write \[Secret\]/ },
  { members: "holdsData: [Mouse]", says: /"mice.operator.example" is not in creates/ },
  { members: 'creates: [{ resource: Secret, scope: "Cluster" }]', says: /secrets are namespaced/ },
  { members: 'creates: [Namespace], render(chart) { new Namespace(chart, "a"); }', says: /is cluster-scoped/ },
  { members: "reads: [Namespace], render(_, { list }) { list(Namespace); }", says: /scope: "Cluster" \} in reads/ },
  { members: 'render(_, { lookup }) { lookup(Secret, "a"); }', says: /:5.*Add Secret to the kind's reads/ },
  { members: 'reads: [Endpoints], render(_, { lookup }) { lookup(Earlier, "a"); }', says: /:5.*Write "endpoints"/ },
])("$members is refused", async ({ members, says }) => {
  await expect(renderKind(moduleWith(members), { metadata: { name: "shop" } })).rejects.toThrow(says);
});

test("a class reads in its own version, a name in the preferred one, and both follow a change", async () => {
  const module = moduleWith(`reads: [Mouse], render(chart, { name, lookup, list }) {
    const found = [lookup(Mouse, "a"), list(Mouse)[0], lookup("mice.operator.example", "a")];
    new ConfigMap(chart, "seen", { metadata: { name }, data: { versions: found.map((each) => each?.apiVersion.slice(-2)).join("") } }); }`);
  await using cluster = await startTestCluster({ definitions: [mice, module] });
  const namespace = "default";
  await cluster.client.create({
    apiVersion: "acme.example/v1",
    kind: "Thing",
    metadata: { namespace, name: "shop" },
    spec: {},
  });
  await cluster.reach(refs.thing, isReady);
  await cluster.client.create({ apiVersion: "operator.example/v2", kind: "Mouse", metadata: { namespace, name: "a" } });
  const seen = await cluster.reach(refs.settings("shop"), (each) => textAt(each, "data", "versions").length === 6);
  expect(seen.data).toEqual({ versions: "v1v1v2" });
});

test("the plan names the rights on pods, and warns only if a StatefulSet loses them", async () => {
  await using cluster = await startTestCluster({ definitions: [moduleWith('kind: "Other"')] });
  await using server = await serve((request) => cluster.server.handle(request));
  const run = async (verb: string, creates: string, ...flags: string[]) => {
    const { host, stdout, stderr } = streams(folder.path);
    await main([verb, moduleWith(`creates: [${creates}]`), ...flags, "--kubeconfig", server.kubeconfig], host);
    return stdout() + stderr();
  };
  expect(await run("plan", "StatefulSet")).toContain("the kind may create, delete pods");
  await run("apply", "Secret", "--yes");
  expect(await run("apply", "StatefulSet", "--yes")).toContain("the kind may now create, delete pods");
  expect(await run("plan", '"statefulsets.apps"')).toContain("no longer lets it delete pods");
  expect(await run("plan", "Deployment")).not.toContain("no longer lets it");
});
