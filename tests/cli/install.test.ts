import { readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startTestCluster, type TestCluster } from "@slipway/apiserver/testing";
import { readCustomResourceDefinitions } from "@slipway/applications/node";
import { main } from "@slipway/cli";
import { kindDefinitionKind } from "@slipway/kinds/definitions";
import { type JsonObject, type KubernetesObject, objectAt, objectsAt, textsAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { readManifests, readYaml } from "@slipway/objects/yaml";
import { afterEach, beforeEach, expect, test } from "vitest";
import { slipwayVersion } from "../../packages/cli/src/version.ts";
import { preparePart } from "../../packages/install/src/index.ts";
import { latestFormat } from "../../packages/kinds/src/definition/format.ts";
import { instanceCrd } from "../../packages/kinds/src/definition/instance-crd.ts";
import { kindDefinitionCrd } from "../../packages/kinds/src/definition/kind-definition-crd.ts";
import { setUpController } from "../../packages/kinds/src/operations/set-up-controller.ts";
import { ca } from "../dashboard/company.ts";
import { companyValues, parts } from "../install/values.ts";
import { serve } from "../kube-client/test-server.ts";
import { streams } from "../support/dev-run.ts";
import { kindFolder } from "../support/kind-folder.ts";

/** What `doctor` expects of the cluster itself. */
const equipment: readonly KubernetesObject[] = [
  {
    apiVersion: "v1",
    kind: "Node",
    metadata: { name: "a" },
    status: { conditions: [{ type: "Ready", status: "True" }] },
  },
  {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name: "standard", annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
    provisioner: "example.com/folders",
  },
];

let cluster: TestCluster;
let server: Awaited<ReturnType<typeof serve>>;
let created: string[];
/** Interrupts the command once a request has this in its path. */
let interruption: { path: string; stop: AbortController };
beforeEach(async () => {
  cluster = await startTestCluster({ namespaces: ["default", "kube-system"] });
  for (const object of equipment) await cluster.client.create(object);
  const node = { group: "", version: "v1", kind: "Node", namespace: "", name: "a" };
  await cluster.client.patch(node, [{ op: "remove", path: "/spec/taints" }]); // a new node is tainted as not ready
  created = [];
  server = await serve(async (request) => {
    const response = await cluster.server.handle(request);
    if (response.status === 201 && !request.url.includes("dryRun")) {
      created.push(request.url);
      if (request.url.includes(interruption.path)) interruption.stop.abort();
    }
    return response;
  });
});
afterEach(async () => {
  for (const each of [server, cluster]) await each[Symbol.asyncDispose]();
});

async function slipway(line: string, interruptsAt = "nowhere") {
  const { host, stdout, stderr } = streams(tmpdir());
  interruption = { path: interruptsAt, stop: new AbortController() };
  const interrupted = interruption.stop.signal;
  const code = await main(line.split(" "), {
    ...host,
    env: { KUBECONFIG: server.kubeconfig },
    interrupted,
    canAsk: true,
    ask: async () => "no",
  });
  return { code, text: stdout() + stderr() };
}

const install = "install --image=example.com/slipway:1 --yes";
const crds = { group: "apiextensions.k8s.io", version: "v1", kind: "CustomResourceDefinition" };
const apiServices = { group: "apiregistration.k8s.io", version: "v1", kind: "APIService" };
const deployment = {
  group: "apps",
  version: "v1",
  kind: "Deployment",
  namespace: "cozy-system",
  name: "cozystack-api",
};

async function addCrd(name: string): Promise<void> {
  const crd = (await readCustomResourceDefinitions()).find(({ metadata }) => metadata.name?.startsWith(name));
  await cluster.client.create(crd as KubernetesObject);
}

/** No controller runs here. */
async function makeAvailable(ref: typeof deployment): Promise<void> {
  const counts = { replicas: 2, updatedReplicas: 2, readyReplicas: 2, availableReplicas: 2 };
  const observedGeneration = (await cluster.client.get(ref))?.metadata.generation;
  const conditions = [
    { type: "Available", status: "True" },
    { type: "Progressing", status: "True", reason: "NewReplicaSetAvailable" },
  ];
  await cluster.client.patch({ ...ref, subresource: "status" }, [
    { op: "add", path: "/status", value: { ...counts, observedGeneration, conditions } },
  ]);
}

test("a bare cluster gets the CRDs that it lacks, and no APIService until the server is ready", async () => {
  await addCrd("workloadmonitors");
  expect((await slipway(install, "deployments")).text).toContain("until you install Flux");
  expect(await slipway(`${install} --timeout=1`)).toHaveProperty("code", 1);
  expect(created.filter((url) => /apiservices|customresourcedefinitions|deployments/.test(url))).toEqual([
    expect.stringContaining("applicationdefinitions.cozystack.io"),
    expect.stringContaining("deployments/cozystack-api"),
  ]);
  expect(await slipway("uninstall --yes")).toHaveProperty("code", 0);
  expect((await cluster.client.list(crds)).items).toHaveLength(2);
});

test("APIServices that do not become available are removed again", async () => {
  await slipway(install, "deployments");
  await makeAvailable(deployment);
  expect((await slipway(install, "apiservices")).text).toMatch(/APIService\/v1alpha1.\w+.cozystack.io was removed/);
  expect((await cluster.client.list(apiServices, { labelSelector: "app=cozystack-api" })).items).toEqual([]);
});

test("--cert-manager is refused without cert-manager, and an upgrade keeps it, the port and the replicas", async () => {
  expect(await slipway(`${install} --cert-manager`)).toMatchObject({
    code: 2,
    text: expect.stringContaining("cert-manager is not installed"),
  });
  expect(created).toEqual([]);
  for (const kind of ["Certificate", "Issuer"]) {
    const [group, plural] = ["cert-manager.io", `${kind.toLowerCase()}s`];
    const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
    const versions = [{ name: "v1", served: true, storage: true, schema }];
    await cluster.client.create({
      apiVersion: "apiextensions.k8s.io/v1",
      kind: crds.kind,
      metadata: { name: `${plural}.${group}` },
      spec: { group, scope: "Namespaced", names: { kind, plural }, versions },
    });
  }
  await slipway(`${install} --cert-manager --port=10250 --replicas=5`, "deployments");
  const [container] = objectsAt(await cluster.client.get(deployment), "spec", "template", "spec", "containers");
  expect(textsAt(container, "args").join(" ")).toMatch(/--secure-port=10250 --tls-cert-file=/);
  const planOf = async (flags: string) => (await slipway(`install --image=example.com/slipway:2${flags}`)).text;
  const upgrade = await planOf("");
  expect(upgrade).toContain('"example.com/slipway:1" → "example.com/slipway:2"');
  expect(upgrade).not.toMatch(/6443|--certificate-secret|5 → 2/);
  expect(await planOf(" --replicas=2")).toContain("5 → 2");
  expect(await planOf(" --no-cert-manager")).toContain("--certificate-secret");
  expect(await planOf(" --port=443")).toContain("Expected a port from 1024");
});

test.for(["--kinds", "--dashboard"])("an upgrade of install %s keeps the replicas", async (part) => {
  await slipway(`${install} ${part} --replicas=5`, "deployments");
  const { text } = await slipway(`install ${part} --image=example.com/slipway:2`);
  expect(text).toContain('"example.com/slipway:1" → "example.com/slipway:2"');
  expect(text).not.toContain("5 → 2");
});

test("doctor notices a missing helm-controller and a missing values Secret", async () => {
  await addCrd("helmreleases");
  const metadata = {
    namespace: "default",
    name: "flux",
    labels: { "apps.cozystack.io/application.group": "apps.cozystack.io" },
  };
  const spec = { interval: "5m", chartRef: { kind: "HelmChart", name: "a" } };
  await cluster.client.create({ apiVersion: "helm.toolkit.fluxcd.io/v2", kind: "HelmRelease", metadata, spec });
  const doctor = async () => (await slipway("doctor")).text;
  expect(await doctor()).toMatch(/helm-controller: no Deployment runs it.*cozystack-values: missing in default,/s);
  const template = { metadata, spec: { containers: [{ name: "manager", image: "example.com/helm-controller:1" }] } };
  const selector = { matchLabels: metadata.labels };
  await cluster.client.create({ apiVersion: "apps/v1", kind: "Deployment", metadata, spec: { selector, template } });
  expect(await doctor()).toContain("Deployment/default/flux: helm-controller has no available pod");
  await makeAvailable({ ...deployment, namespace: "default", name: "flux" });
  await cluster.client.create({
    apiVersion: "v1",
    kind: "Secret",
    metadata: { ...metadata, name: "cozystack-values" },
  });
  expect(await doctor()).not.toMatch(/helm-controller|cozystack-values/);
});

test("doctor says why the server's pods are not ready", async () => {
  await slipway(install, "deployments");
  const doctor = async () => (await slipway("doctor")).text;
  const subject = "Deployment/cozy-system/cozystack-api";
  expect(await doctor()).toMatch(/error: \S+: 0 of 2 pods are ready: .*\n {2}Check the pods: kubectl describe pods/);

  const childOf = async (owner: KubernetesObject, apiVersion: string, kind: string, spec: JsonObject) => {
    const { name = "", uid = "" } = owner.metadata;
    const ownerReferences = [{ apiVersion: owner.apiVersion, kind: owner.kind, name, uid }];
    const metadata = { namespace: deployment.namespace, name: `${name}-x`, ownerReferences };
    return cluster.client.create({ apiVersion, kind, metadata, spec });
  };
  const live = (await cluster.client.get(deployment)) as KubernetesObject;
  const [selector, template] = [objectAt(live, "spec", "selector"), objectAt(live, "spec", "template")];
  const replicaSet = await childOf(live, "apps/v1", "ReplicaSet", { selector, template });
  const pod = await childOf(replicaSet, "v1", "Pod", { containers: [{ name: "server", image: "a" }] });
  const setStatus = (object: KubernetesObject, value: JsonObject) =>
    cluster.client.patch({ ...refOf(object), subresource: "status" }, [{ op: "add", path: "/status", value }]);
  const waitFor = (reason: string) =>
    setStatus(pod, { phase: "Pending", containerStatuses: [{ name: "server", state: { waiting: { reason } } }] });
  await waitFor("ImagePullBackOff");
  expect(await doctor()).toContain(
    `error: ${subject}: 0 of 2 pods are ready: cozystack-api-x-x: ImagePullBackOff. Check the image's name and tag, and the pull secret\n  Push the image`,
  );
  await waitFor("CrashLoopBackOff");
  await setStatus(live, { replicas: 2, readyReplicas: 1 });
  expect(await doctor()).toMatch(
    /warning: \S+: 1 of 2 pods are ready: .*CrashLoopBackOff\n.*kubectl logs .*--previous/,
  );
  await makeAvailable(deployment);
  expect(await doctor()).not.toContain(subject);
  await cluster.client.patch(deployment, [{ op: "add", path: "/spec/replicas", value: 0 }]);
  expect(await doctor()).toContain(`error: ${subject}: spec.replicas is 0`);
});

const controller = { ...deployment, namespace: "slipway-kinds", name: "slipway-controller" };
const ours = `a_v${slipwayVersion}`;
/** As the releases that call themselves 0.1.0 write it. */
const earlierHolder = "slipway-controller-5d8f7-x2x4k_7d444840-9dc0-41d1-b245-5ffdce74fad2";
const healthy = { code: 0, text: "No problems found.\n" };

async function setLease(holderIdentity: string, renewTime = "2999-01-01T00:00:00.000000Z"): Promise<void> {
  const metadata = { namespace: controller.namespace, name: controller.name };
  const spec = { holderIdentity, renewTime, leaseDurationSeconds: 15 };
  const lease = { apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata, spec };
  await cluster.client.apply(lease, { fieldManager: "test" });
}

test("doctor checks the pods and the Lease of the controller, and the server only if it is installed too", async () => {
  await slipway(`${install} --kinds`, "deployments");
  const doctor = async () => (await slipway("doctor")).text;
  expect(await doctor()).toMatch(
    /^error: \S+: 0 of 2 pods are ready: .*\n.* -n slipway-kinds -l app=slipway-controller\nerror: Lease\S+: not found.*\n.*\n$/,
  );
  await makeAvailable(controller);
  await setLease("");
  expect(await slipway("doctor")).toMatchObject({ code: 1, text: expect.stringContaining("nobody holds it") });
  await setLease("a", "2001-01-01T00:00:00.000000Z");
  expect(await doctor()).toContain("a has not renewed it since 2001-01-01");
  await setLease(ours);
  expect(await slipway("doctor")).toEqual(healthy);
  await cluster.client.delete(controller); // as with a controller outside the cluster
  expect(await slipway("doctor")).toEqual(healthy);

  await slipway(`${install} --kinds`, "deployments");
  await slipway(install, "deployments");
  expect(await doctor()).toMatch(/Install Flux.*cozystack-api: 0 of 2 pods.*slipway-controller: 0 of 2 pods/s);
});

test("doctor offers both installations where there is none, and checks a server of which an APIService is left", async () => {
  expect(await slipway("doctor")).toMatchObject({
    code: 1,
    text: expect.stringMatching(
      /^error: \S+cozystack-api: not found\n {2}Run slipway install, .* slipway controller or slipway install --kinds/,
    ),
  });
  await slipway(`${install} --kinds`, "deployments");
  const [group, version, service] = ["apps.cozystack.io", "v1alpha1", { namespace: "other", name: deployment.name }];
  await cluster.client.create({
    apiVersion: "apiregistration.k8s.io/v1",
    kind: apiServices.kind,
    metadata: { name: `${version}.${group}` },
    spec: { group, version, service, groupPriorityMinimum: 1000, versionPriority: 15 },
  });
  expect((await slipway("doctor")).text).toContain(
    "not found\n  Run slipway install, or name its namespace with -n.\n",
  );
});

test("doctor and explain say why nothing acts on an instance", async () => {
  await slipway(`${install} --kinds`, "deployments");
  await makeAvailable(controller);
  await setLease(ours);
  const names = { group: "example.com", version: "v1", kind: "Site", plural: "sites", scope: "Namespaced" } as const;
  const spec = { ...names, format: 1, schema: { spec: { type: "object" } }, creates: [], bundle: "" } as const;
  await cluster.client.create(instanceCrd(spec));
  await expect.poll(() => cluster.client.list(names), { timeout: 30_000 }).toMatchObject({ items: [] });
  expect(await slipway("doctor")).toEqual(healthy);
  const metadata = { namespace: "default", name: "shop" };
  await cluster.client.create({ apiVersion: "example.com/v1", kind: "Site", metadata });
  const explain = async () => (await slipway("explain site/shop")).text;
  expect((await slipway("doctor")).text).toContain("warning: sites.example.com: it has instances but is not published");
  expect(await explain()).toContain("warning: the kind Site is not published");

  const { group, version, kind } = kindDefinitionKind;
  await cluster.client.create({
    apiVersion: `${group}/${version}`,
    kind,
    metadata: { name: "sites.example.com" },
    spec,
  });
  expect(await explain()).not.toContain("warning:");
  await setLease("");
  expect(await explain()).toContain("warning: no controller is running");
});

test("doctor warns of instances that are down before they stall, but not of deleted ones", async () => {
  await slipway(`${install} --kinds`, "deployments");
  await makeAvailable(controller);
  await setLease(ours);
  const names = { group: "example.com", version: "v1", kind: "Site", plural: "sites", scope: "Namespaced" } as const;
  const spec = { ...names, format: 1, schema: { spec: { type: "object" } }, creates: [], bundle: "" } as const;
  await cluster.client.create(instanceCrd(spec));
  await expect.poll(() => cluster.client.list(names), { timeout: 30_000 }).toMatchObject({ items: [] });
  const report = (object: KubernetesObject, type: string, reason: string) => {
    const said = { reason, message: "why", observedGeneration: 1, lastTransitionTime: "2001-01-01T00:00:00Z" };
    const value = { revision: "sites-1", conditions: [{ type, status: "True", ...said }] };
    return cluster.client.patch({ ...refOf(object), subresource: "status" }, [{ op: "add", path: "/status", value }]);
  };
  const { group, version, kind } = kindDefinitionKind;
  const definition = { apiVersion: `${group}/${version}`, kind, metadata: { name: "sites.example.com" }, spec };
  await report(await cluster.client.create(definition), "Ready", "Ready");
  const metadata = { namespace: "default", name: "shop" };
  const site = await cluster.client.create({ apiVersion: "example.com/v1", kind: "Site", metadata });
  const doctorAt = (type: string, reason: string) => report(site, type, reason).then(() => slipway("doctor"));
  expect(await doctorAt("Reconciling", "Waiting")).toEqual({
    code: 0,
    text:
      "warning: sites.example.com: 1 of 1 instance not ready, such as default/shop (Waiting)\n" +
      "  To see why: slipway kinds status sites.example.com\n",
  });
  expect((await doctorAt("Stalled", "Waiting")).text).toMatch(/^warning: .* 1 of 1 instance stalled, .*\n.*\n$/);
  expect(await doctorAt("Reconciling", "Deleting")).toEqual(healthy);
  expect(await doctorAt("Ready", "Ready")).toEqual(healthy);
});

test("doctor names the KindDefinitions that are not ready", async () => {
  await slipway(`${install} --kinds`, "deployments");
  await makeAvailable(controller);
  await setLease(ours);
  const names = { group: "example.com", version: "v1", kind: "Site", plural: "sites", scope: "Namespaced" };
  const definition = await cluster.client.create({
    apiVersion: `${kindDefinitionKind.group}/${kindDefinitionKind.version}`,
    kind: kindDefinitionKind.kind,
    metadata: { name: "sites.example.com" },
    spec: { ...names, format: 1, schema: { spec: {} }, creates: [], bundle: "" },
  });
  expect(await slipway("doctor")).toMatchObject({ code: 0, text: expect.stringContaining("has not seen its latest") });
  const doctorAt = async (reason: string, holding: string) => {
    const said = { reason, message: "why", observedGeneration: 1, lastTransitionTime: "2001-01-01T00:00:00Z" };
    const conditions = ["Ready", "Stalled"].map((type) => ({
      ...said,
      type,
      status: type === holding ? "True" : "False",
    }));
    const value = { conditions, rollout: { stopped: { reason, message: "why" } } };
    await cluster.client.patch({ ...refOf(definition), subresource: "status" }, [
      { op: "add", path: "/status", value },
    ]);
    const { code, text } = await slipway("doctor");
    return `${code} ${text}`;
  };
  expect(await doctorAt("InvalidDefinition", "Stalled")).toContain(
    "1 error: KindDefinition/sites.example.com: not ready (InvalidDefinition): why\n  Correct the module",
  );
  expect(await doctorAt("RolloutStopped", "Stalled")).toMatch(/^1 error: .*\n.*slipway kinds undo Site\n$/);
  expect(await doctorAt("RollingOut", "neither")).toMatch(/^0 warning: .*\(RollingOut\): why\n {2}Follow it/);
  expect(await doctorAt("Ready", "Ready")).toBe(`0 ${healthy.text}`);
  await cluster.client.delete(controller);
  await setLease("");
  expect(await doctorAt("Ready", "Ready")).toMatch(/^1 error: Lease\S+: nobody holds it.*\n.*slipway controller.*\n$/);
});

test.for([
  ["", "the API server", "--kinds"],
  [" --kinds", "the controller of kinds", "--dashboard"],
  [" --dashboard", "the dashboard", "--kinds"],
])("the plan of install%s begins with its part, and names the others", async ([flag, part, other]) => {
  const { text } = await slipway(`install --image=example.com/slipway:1${flag}`);
  expect(text).toMatch(new RegExp(`^This installs ${part}.*\n(  For .*, run: slipway install.*\n){2}\n`));
  expect(text).toContain(`run: slipway install ${other}\n`);
});

test("doctor notices the role and the CRD of release a745aaa0, and one command upgrades its installation", async () => {
  const released = join(import.meta.dirname, "golden/a745aaa0-controller.yaml");
  await slipway(`apply ${released} --set slipway-controller -n slipway-kinds --yes --no-wait`);
  await makeAvailable(controller);
  await setLease(earlierHolder);
  expect((await slipway("doctor")).text).toMatch(
    /^warning: Lease.* is Slipway 0\.1\.0, .*\n.*\nwarning: CustomResourceDefinition\S+: .* lacks the fields of format 7\n.*--kinds --image IMAGE\nwarning: ClusterRole\S+: .* lacks the rights to list persistentvolumeclaims,/,
  );
  const upgrade = await slipway("install --kinds --image example.com/slipway:2 --yes --no-wait");
  expect(upgrade).toEqual({
    code: 0,
    text: expect.stringContaining('"example.com/slipway:1" → "example.com/slipway:2"'),
  });
  await makeAvailable(controller);
  await setLease(ours);
  expect(await slipway("doctor")).toEqual(healthy);
});

test.for([
  `example.com/slipway:${slipwayVersion}`,
  "example.com/ours:7.3.1",
  `example.com/ours@sha256:${"a".repeat(64)}`,
])("doctor compares its version with that of the running controller, whatever %s suggests", async (image) => {
  await slipway(`install --kinds --image=${image} --yes --no-wait`);
  await makeAvailable(controller);
  const doctorWith = (holder: string) => setLease(holder).then(() => slipway("doctor"));
  const differs = (version: string, remedy: string) => ({
    code: 0,
    text: `warning: Lease/slipway-kinds/slipway-controller: the controller that holds it is Slipway ${version}, but this command is ${slipwayVersion}\n  ${remedy}\n`,
  });
  const upgrade = `Push an image of ${slipwayVersion} under a new tag, and run: slipway install --kinds --image IMAGE`;
  expect(await doctorWith(ours)).toEqual(healthy);
  expect(await doctorWith(earlierHolder)).toEqual(differs("0.1.0", upgrade));
  expect(await doctorWith("a_v0.100.0")).toEqual(differs("0.100.0", "Upgrade the slipway command to 0.100.0."));
  await cluster.client.delete(controller);
  expect(await doctorWith(earlierHolder)).toEqual(differs("0.1.0", "Restart slipway controller with this command."));
});

const folder = kindFolder();
const dashboard = { ...deployment, namespace: "slipway-dashboard", name: "slipway-dashboard" };
const loginFlags =
  "--oidc-issuer-url=https://login.example --oidc-client-id=portal --public-url=https://portal.example";

test.for(parts)("$flags takes a values file, and names no user by itself", async ({ flags, own: [own] }) => {
  expect((await slipway(`${flags} --image=a --export`)).text).not.toMatch(/runAsUser|fsGroup/);
  const { code, text } = await slipway(
    `${flags} --export --values ${companyValues} --values ${folder.write("own.json", JSON.stringify(own))}`,
  );
  expect(code, text).toBe(0);
  const objects = readManifests(text, { source: flags }).map(({ object }) => object);
  const spec = objectAt(
    objects.find(({ kind }) => kind === "Deployment"),
    "spec",
  );
  expect(spec).toMatchObject({
    replicas: 3,
    template: {
      metadata: { labels: { team: "platform", "cost-centre": "0042", ...objectAt(spec, "selector", "matchLabels") } },
      spec: { nodeSelector: { pool: "platform" }, imagePullSecrets: [{ name: "registry" }] },
    },
  });
  expect(spec).toHaveProperty("template.spec.containers.0.resources.limits", { cpu: 2 });
});

test.for([
  ["nodeSelectr: {}", "v.yaml: nodeSelectr: there is no such value. Did you mean nodeSelector?"],
  ["podLabels: { a: 1 }", "v.yaml: podLabels.a: expected a string"],
  ["- a", "v.yaml: the values: expected a map"],
  ["oidc: { sessionKey: short }", "oidc.sessionKey: expected 32 or more characters"],
  ["publicUrl: http://portal.example", "publicUrl: expected an address that begins with https://"],
  ["oidc: { issuerUrl: 'https://a' }", "oidc.issuerUrl needs oidc.clientId"],
  ["ingress: { enabled: true }", "ingress.enabled needs oidc.issuerUrl"],
] as const)("the values %s are refused", async ([values, message]) => {
  const result = await slipway(`${install} --dashboard --values ${folder.write("v.yaml", values)}`);
  expect(result).toEqual({ code: 2, text: expect.stringContaining(message) });
  expect(created).toEqual([]);
});

test.for(["", " --kinds"])("install%s ignores unknown values, as its first chart did, and warns", async (part) => {
  const file = folder.write("v.yaml", "nodeSelectr: {}\nresources: { burst: hidden }\nreplicas: 7");
  const { code, text } = await slipway(`${install}${part} --export --values ${file}`);
  expect(code, text).toBe(0);
  expect(text).toMatch(/warning: .*nodeSelectr is ignored.*nodeSelector\?\nwarning: .*resources.burst is ignored/);
  expect(text).toContain("replicas: 7");
  expect(text).not.toContain("hidden");
});

test("pods that ran as the user 1000 keep it through upgrades, until the values name the user", async () => {
  const released = join(import.meta.dirname, "golden/a745aaa0-controller.yaml");
  await slipway(`apply ${released} --set slipway-controller -n slipway-kinds --yes --no-wait`);
  for (const [values, user] of [
    [undefined, 1000],
    ["nodeSelector: { pool: a }", 1000],
    ["podSecurityContext: { runAsUser: null }", undefined],
    ["podSecurityContext: { runAsUser: 1000 }", 1000],
    ["{}", undefined],
  ] as const) {
    const flag = values === undefined ? "" : ` --values ${folder.write("v.yaml", values)}`;
    expect(await slipway(`${install} --kinds --no-wait${flag}`)).toMatchObject({ code: 0 });
    const context = objectAt(await cluster.client.get(controller), "spec", "template", "spec", "securityContext");
    expect([context.runAsUser, context.runAsNonRoot], values).toEqual([user, true]);
  }
});

test("an upgrade keeps the values and the login's secrets, and another issuer does not get the client's", async () => {
  const run = async (flags: string) => {
    const { code, text } = await slipway(`${install} --dashboard --no-wait ${flags}`);
    expect(code, text).toBe(0);
    expect(text + JSON.stringify(await cluster.client.get(dashboard))).not.toContain("hidden-word");
    return objectAt(await cluster.client.get({ ...dashboard, group: "", kind: "Secret" }), "data");
  };
  const file = folder.write("v.yaml", "oidc: { clientSecret: hidden-word }\nnodeSelector: { pool: a }");
  const first = await run(`${loginFlags} --values ${file}`);
  expect(first["client-secret"]).toBe(btoa("hidden-word"));
  const pods = async () => objectAt(await cluster.client.get(dashboard), "spec", "template");
  const before = await pods();
  expect(JSON.stringify(before)).not.toContain("--behind-proxy");
  expect(await run("--replicas=1")).toEqual(first);
  expect(await pods()).toEqual(before);
  expect(await run("--oidc-issuer-url=https://other.example")).toEqual({
    client: expect.any(String),
    "client-secret": "",
    "session-key": first["session-key"],
  });
  await run(`--values ${folder.write("v.yaml", 'oidc: { issuerUrl: "" }')}`);
  expect(JSON.stringify(await pods())).toContain("--behind-proxy");
  expect(await run(loginFlags)).toHaveProperty("session-key", first["session-key"]);
});

test("a cluster without admission policies gets none, and a warning", async () => {
  const kinds = (await cluster.client.kinds()).filter(({ kind }) => !kind.includes("AdmissionPolicy"));
  const client = { ...cluster.client, kinds: async () => kinds };
  const warnings: string[] = [];
  const { compiled } = await preparePart("controller", { ...controller, image: "a" }, client, (text) =>
    warnings.push(text),
  );
  expect(JSON.stringify(compiled)).not.toContain("slipway-protection");
  expect(warnings).toEqual([expect.stringContaining("needs Kubernetes 1.30")]);
  expect((await slipway("install --kinds --image=a")).text).toContain("ValidatingAdmissionPolicy/slipway-protection");
});

test("values that omit the installed login are refused, also where none are stored, as with Helm", async () => {
  const line = `${install} --dashboard --no-wait`;
  await slipway(`${line} ${loginFlags}`);
  const refusal = { code: 2, text: expect.stringContaining("would remove its login") };
  for (const values of ["replicas: 3", "oidc: null"])
    expect(await slipway(`${line} --values ${folder.write("v.yaml", values)}`)).toEqual(refusal);
  await cluster.client.patch(dashboard, [{ op: "remove", path: "/metadata/annotations" }]);
  expect(await slipway(`${line} --adopt`)).toEqual(refusal);
});

test("only the certificates of --oidc-ca-file are installed", async () => {
  const file = folder.write("ca.pem", `hidden-word\n${ca}`);
  const { text } = await slipway(`${install} --dashboard --export ${loginFlags} --oidc-ca-file ${file}`);
  expect(text).toContain(ca.split("\n")[1]);
  expect(text).not.toContain("hidden-word");
});

test("turning protection off says how to remove an installed policy", async () => {
  const line = `${install} --kinds --no-wait`;
  const run = async (enabled: boolean) =>
    (await slipway(`${line} --values ${folder.write("v.yaml", `protection: { enabled: ${enabled} }`)}`)).text;
  expect((await run(false)) + (await run(true))).not.toContain("stays in force");
  expect(await run(false)).toMatch(/stays in force.*kubectl delete \S+ slipway-protection/);
});

test("--export hands nothing over", async () => {
  expect(await slipway(`${install} --export --chart ${folder.path}/chart --hand-over`)).toEqual({
    code: 2,
    text: expect.stringMatching(/--hand-over.*--export/),
  });
});

test("uninstall releases the accounts of kinds, although Helm has removed the controller already", async () => {
  const { client } = cluster;
  const place = { namespace: "slipway-kinds", name: "notes.acme.example" };
  const metadata = { ...place, finalizers: ["slipway/rights", "acme.example/other"] };
  await client.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: place.namespace } });
  await client.create({ apiVersion: "v1", kind: "ServiceAccount", metadata });
  await client.delete({ group: "", version: "v1", kind: "Namespace", namespace: "", name: place.namespace });
  expect(await slipway("uninstall --kinds --yes")).toEqual({ code: 0, text: expect.stringContaining(place.name) });
  const account = await client.get({ group: "", version: "v1", kind: "ServiceAccount", ...place });
  expect(account?.metadata.finalizers).toEqual(["acme.example/other"]);
});

test("uninstall refuses what was handed over to Helm", async () => {
  await slipway(`${install} --kinds --no-wait`);
  await slipway(`${install} --kinds --chart ${folder.path}/handed --hand-over`);
  expect(await slipway("uninstall --kinds --yes")).toEqual({
    code: 2,
    text: expect.stringContaining("helm uninstall"),
  });
});

const chartFile = (chart: string, name = "values.yaml") => readFileSync(join(folder.path, chart, name), "utf8");
const chartValues = (chart: string) => objectAt(readYaml(chartFile(chart), { source: chart }));

test("a chart that is written again keeps the values that were handed over, unless flags or --values replace them", async () => {
  const own =
    "{ replicas: 3, nodeSelector: { pool: a }, imagePullSecrets: [{ name: r }], resources: { limits: null } }";
  const write = `install --kinds --yes --chart ${folder.path}/again --image`;
  await slipway(`${install} --kinds --no-wait --values ${folder.write("v.yaml", own)}`);
  await slipway(`${write} a:1 --hand-over`);
  const handed = chartValues("again");
  expect(handed).toMatchObject({ replicas: 3, nodeSelector: { pool: "a" }, imagePullSecrets: [{ name: "r" }] });
  expect(handed.resources).not.toHaveProperty("limits");
  expect(await slipway(`${write} a:2`)).toEqual({ code: 0, text: "" });
  expect(chartValues("again")).toEqual({ ...handed, image: "a:2" });
  await slipway(`${write} a:3 --replicas 4`);
  expect(chartValues("again")).toEqual({ ...handed, image: "a:3", replicas: 4 });
  await slipway(`${write} a:4 --values ${folder.write("v.yaml", "nodeSelector: { zone: b }")}`);
  const { replicas, nodeSelector, imagePullSecrets, resources } = chartValues("again");
  expect([replicas, nodeSelector, imagePullSecrets]).toEqual([4, { zone: "b" }, []]);
  expect(resources).toHaveProperty("limits");
});

test.for(parts)("the chart of $flags is the same when it is written again", async ({ flags, namespace, own }) => {
  const write = `${flags} --image a:1 --chart ${folder.path}/${namespace}`;
  for (const values of [{}, ...own]) {
    await slipway(`${write} --values ${companyValues} --values ${folder.write("v.json", JSON.stringify(values))}`);
    const before = chartFile(namespace);
    expect(await slipway(write)).toEqual({ code: 0, text: "" });
    expect(chartFile(namespace)).toBe(before);
  }
});

test("an earlier chart's edits stay, also in a hand-over, and its defaults give way to the new ones", async () => {
  folder.write("old/Chart.yaml", "name: slipway-controller\n");
  folder.write("old/defaults.json", '{ "resources": { "requests": { "cpu": "1m", "memory": "1Mi" } } }');
  folder.write("old/values.yaml", "resources: { requests: { cpu: 1m, memory: 2Gi } }\nreplicaCount: 1\n");
  const { text } = await slipway(`${install} --kinds --chart ${folder.path}/old --hand-over`);
  expect(text).toContain("replicaCount is ignored");
  expect(objectAt(chartValues("old"), "resources", "requests")).toEqual({ cpu: "100m", memory: "2Gi" });
});

test.for(["nodeSelector: [", "replicas: many", "- a"])("a chart with the values %s stays as it is", async (values) => {
  folder.write("broken/Chart.yaml", "name: slipway-controller\n");
  folder.write("broken/values.yaml", values);
  expect(await slipway(`${install} --kinds --chart ${folder.path}/broken`)).toEqual({
    code: 2,
    text: expect.stringMatching(/nothing was written. Correct values.yaml.*\n.*values.yaml/),
  });
  expect([chartFile("broken"), chartFile("broken", "Chart.yaml")]).toEqual([values, "name: slipway-controller\n"]);
});

test("neither install nor a local controller downgrades the CRD of a newer release", async () => {
  const { client } = cluster;
  // A later version only adds to the CRD.
  const newer = JSON.stringify(kindDefinitionCrd).replace('"sourceMap":{', `$&"title":"Up to ${latestFormat + 1}",`);
  const { spec } = await client.create(JSON.parse(newer) as KubernetesObject);
  for (const flags of ["--no-wait --adopt", `--chart ${folder.path}/newer --hand-over`]) {
    expect(await slipway(`${install} --kinds ${flags}`)).toEqual({
      code: 1,
      text: expect.stringMatching(`kinddefinitions.*holds format ${latestFormat + 1}.*or a newer one`),
    });
  }
  expect(created).toEqual([]);
  const prepared = preparePart("controller", { namespace: "slipway-kinds", image: "a:1" }, client, () => {});
  await expect(prepared).rejects.toMatchObject({ code: "DATA_FORMAT_TOO_NEW" });
  await setUpController(client, () => {}, new AbortController().signal);
  expect((await client.get(refOf(kindDefinitionCrd)))?.spec).toEqual(spec);
});

test("impersonation needs a list of groups, none of which is a system group", async () => {
  for (const groups of ['[shop, "system:masters"]', '[""]', '["*"]', "[]", "null"]) {
    const file = folder.write("v.yaml", `impersonation: { enabled: true, groups: ${groups} }`);
    const { code, text } = await slipway(`${install} --dashboard --export ${loginFlags} --values ${file}`);
    expect(code, groups).not.toBe(0);
    expect(text).toContain("impersonation.groups");
  }
});
