import { readFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { memberAt, objectsAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { describe, expect, onTestFinished, test } from "vitest";
import { crdOf } from "../take-over/old-objects.ts";
import { oldKind, password, withBusyTenants } from "../take-over/scene.ts";
import { kindCluster } from "./kind-cluster.ts";

const cluster = await kindCluster();
const { client, folder, front, run } = cluster;
const { handle } = front;

/** Runs a command that must write nothing. */
async function look(code: number, ...args: string[]) {
  const writes: string[] = [];
  front.handle = (request) => {
    if (request.method !== "GET" && !/dryRun|reviews/.test(request.url)) writes.push(request.url);
    return handle(request);
  };
  const output = await run(code, ...args);
  expect(writes).toEqual([]);
  for (const text of [password, btoa(password)]) expect(output).not.toContain(text);
  return output;
}

test.for(["kro", "operator"] as const)(
  "a kind replaces %s while tenants edit, order and delete",
  async (controller) => {
    const old = await oldKind(cluster, controller);
    const check = await withBusyTenants(old, cluster);
    const same = await old.get(old.kind, "same");
    const extra =
      same && (await old.addChild(same, { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "extra" } }));
    const module = old.module();
    expect(await look(1, "plan", module)).toContain("plan with --adopt");
    const plan = await look(0, "plan", module, "--adopt");

    for (const fact of [
      /Edited: +\S+\/edited:/,
      /New: +\S+\/ordered:/,
      /Deleted: +\S+\/deleted:/,
      /Left alone: +ConfigMap\/extra/,
      /Kept: +PersistentVolumeClaim\/<name> will outlive/,
      /status fields: revision, state\n.*short names: .*\n.*columns: State\n.*conditions: Synced/,
      /Rights: +tenants/,
      controller === "kro" ? /kro.run\/finalizer is removed/ : /pass --remove-finalizer acme.example\/clean-up/,
    ])
      expect(plan).toMatch(fact);
    await run(0, "adopt", module, "--remove-finalizer=acme.example/clean-up");
    expect(await old.get("ConfigMap", "extra")).toEqual(extra);
    await check();
  },
);

describe("a take-over is refused", async () => {
  const old = await oldKind(cluster, "operator");
  await old.install("shop");

  test.for([
    ['children[0].spec.template.spec.containers[0].image = "web:3"', "Deployment/shop would restart"],
    ["delete children[0].spec.template.spec.containers[0].envFrom", "Deployment/shop would restart"],
    [
      'children[0].metadata.annotations = { "slipway/restart-on-config-change": "true" }',
      "add restart-on-config-change in the next revision",
    ],
    ['children[0].metadata.name = "other"', "Deployment/other would replace Deployment/shop"],
    [
      'children[0] = { apiVersion: "acme.example/v1", kind: "Thing", metadata: { name } }',
      "Thing/shop is new, and may want Deployment/shop",
    ],
    [
      'children.push({ apiVersion: "batch/v1", kind: "Job", metadata: { name }, spec: { template: { spec: { ...children[0].spec.template.spec, restartPolicy: "Never" } } } })',
      "Job/shop would run, and may have run before",
    ],
    ["children[0].spec.replicas = 0", "Deployment/shop would lose pods"],
    ['children[1].stringData = { other: secret("db") }', "Secret/shop would lose the value of data.password"],
    ['need(undefined, "an address")', "not all children can be compared"],
    ['throw new Error("unfinished")', "unfinished"],
  ])("if its render has: %s", async ([edit, says]) => {
    expect(
      await look(
        1,
        "adopt",
        old.module(
          edit,
          'creates: ["deployments.apps", "secrets", "persistentvolumeclaims", "jobs.batch", "things.acme.example"],',
        ),
      ),
    ).toContain(says);
  });

  test.for([
    ['scope: "Cluster",', 'Write scope: "Namespaced"'],
    ['plural: "others",', `Write plural: "${old.kind.toLowerCase()}s"`],
    ['apiVersion: "acme.example/v2",', 'Add "v1" to formerVersions'],
    ['spec: { type: "object", properties: {} },', "/shop: spec.image"],
    [
      'spec: { type: "object", properties: { image: { type: "string", maxLength: 2 } } },',
      "does not fit 1 of 1 instances",
    ],
  ])("if it has %s", async ([members, says]) => {
    const plan = await look(1, "plan", old.module("", members), "--adopt");
    expect(plan).toContain(says);
    expect(plan).toContain("Leave the old controller running");
  });

  const xrd = {
    apiVersion: "apiextensions.crossplane.io/v2",
    kind: "CompositeResourceDefinition",
    name: "a",
    uid: "1",
  };
  const webhook = { conversionReviewVersions: ["v1"], clientConfig: { url: "https://127.0.0.1:1" } };
  test.for([
    [
      "/metadata/labels",
      { "kro.run/resource-graph-definition-name": "a" },
      0,
      "kro.run/resource-graph-definition-name-",
    ],
    [
      "/metadata/labels",
      { "kustomize.toolkit.fluxcd.io/name": "crds" },
      0,
      "Remove the CRD from what Flux (crds) applies",
    ],
    ["/metadata/annotations", { "meta.helm.sh/release-name": "operator" }, 0, "meta.helm.sh/release-name-"],
    ["/metadata/ownerReferences", [xrd], 1, "belongs to the XRD"],
    ["/spec/conversion", { strategy: "Webhook", webhook }, 1, "has a conversion webhook"],
    ["/spec/versions/0/schema/openAPIV3Schema/properties/data", { type: "string" }, 1, "data beside spec and status"],
  ] as const)("if the CRD has %s: %j", async ([path, value, codeOfPlan, says]) => {
    await old.set(old.crd, path, value);
    onTestFinished(async () => void (await client.patch(old.crd, [{ op: "remove", path }])));
    expect(await look(codeOfPlan, "plan", old.module(), "--adopt")).toContain(says);
    expect(await look(1, "adopt", old.module())).toContain(says);
  });

  test("while a Helm release lists the CRD, whose mark must then stay", async () => {
    const release = gzipSync(JSON.stringify({ manifest: JSON.stringify(crdOf(old.kind)) })).toString("base64");
    const labels = { owner: "helm", name: "old", version: "1", status: "deployed" };
    await client.create({
      apiVersion: "v1",
      kind: "Secret",
      metadata: { name: "sh.helm.release.v1.old.v1", namespace: "default", labels },
      stringData: { release },
    });
    await old.set(old.crd, "/metadata/annotations", {
      "meta.helm.sh/release-name": "old",
      "meta.helm.sh/release-namespace": "default",
    });
    onTestFinished(async () => void (await old.set(old.crd, "/metadata/annotations", {})));
    const output = await look(1, "adopt", old.module());
    expect(output).toContain("to a chart without the CRD");
    expect(output).not.toContain("meta.helm.sh/release-name-");
  });

  test("with --strict, if it would wake a suspended instance", async () => {
    await old.set(old.ref(old.kind, "shop"), "/metadata/annotations", { "kro.run/reconcile": "suspended" });
    expect(await look(1, "plan", old.module(), "--adopt", "--strict")).toMatch(/Warnings: +it is suspended/);
  });

  test("if its group or its finalizer is mistyped", async () => {
    expect(await look(1, "adopt", old.module(), "--remove-finalizer=acme.example/cleanup")).toContain(
      "that they have: acme.example/clean-up",
    );
    const module = old.module("", 'apiVersion: "other.example/v1",');
    expect(await look(2, "adopt", module)).toContain("nothing to take over");
    await old.set(old.crd, "/metadata/labels", { "kro.run/owned": "true" });
    onTestFinished(async () => void (await old.set(old.crd, "/metadata/labels", {})));
    expect(await look(1, "plan", module, "--adopt")).toContain("Write acme.example in apiVersion");
  });

  test("unless the author accepts an instance's differences", async () => {
    const shop = old.ref(old.kind, "shop");
    await old.set(shop, "/metadata/annotations", { "slipway/adopted-generation": "edited" });
    onTestFinished(async () => void (await old.set(shop, "/metadata/annotations", {})));
    expect(await look(0, "plan", old.module("children[0].spec.replicas = 0"), "--adopt")).toContain("Edited:");
  });

  test("if a rendered object is not the instance's, until somebody consents", async () => {
    const claim = old.ref("PersistentVolumeClaim", "shop");
    await old.set(claim, "/metadata/ownerReferences", []);
    expect(await look(1, "adopt", old.module())).toContain("slipway/adopt-into");
    await old.set(claim, "/metadata/annotations/slipway~1adopt-into", `${old.kind}.acme.example/shop`);
    expect(await look(0, "plan", old.module(), "--adopt")).toContain("1 instance and 3 children");
  });
});

test("an old controller that still runs keeps the CRD, and a second run is judged anew", async () => {
  const old = await oldKind(cluster, "operator");
  const { status = {} } = await old.install("shop");
  await client.patch(
    old.ref("Secret", "shop"),
    [{ op: "add", path: "/metadata/finalizers", value: ["other.example/in-use"] }],
    { fieldManager: "manager" },
  );
  front.handle = async (request) => {
    const response = await handle(request);
    if (request.url.includes("/shop/status"))
      await old.set({ ...old.ref(old.kind, "shop"), subresource: "status" }, "/status", status);
    return response;
  };
  expect(await run(1, "adopt", old.module())).toContain("the old controller still runs");
  expect((await client.get(old.crd))?.metadata.labels).toBeUndefined();
  expect(await look(1, "adopt", old.module("children.shift()"))).toContain("Deployment/shop would be deleted");

  await run(0, "adopt", old.module());
  await old.allReady();
  expect((await old.get(old.kind, "shop"))?.metadata.finalizers).toContain("acme.example/clean-up");
  expect((await old.get("Secret", "shop"))?.metadata.finalizers).toEqual(["other.example/in-use"]);
});

test("an edit that the kind cannot render refuses nothing, and the children are taken once it is mended", async () => {
  const old = await oldKind(cluster, "kro");
  await old.install("shop");
  const before = await old.get("Deployment", "shop");
  await old.set(old.ref(old.kind, "shop"), "/spec/image", "wrong");
  await run(0, "adopt", old.module('if (spec.image === "wrong") throw new Error("no such image")'));
  await old.set(old.ref(old.kind, "shop"), "/spec/image", "web:1");
  await old.allReady();
  expect(await old.get("Deployment", "shop")).toMatchObject({
    metadata: { uid: before?.metadata.uid },
    spec: before?.spec,
  });
  expect((await old.get("Secret", "shop"))?.data.password).toBe(btoa(password));
});

test.for(["kro", "operator"] as const)(
  "nested kinds of %s move together, and a deleted tree leaves only its claim",
  async (controller) => {
    const [inner, outer] = [await oldKind(cluster, controller), await oldKind(cluster, controller)];
    const { namespace } = inner;
    for (const name of ["same", "deleted"]) {
      await inner.install(name, await outer.order(name, { namespace, finalizers: [inner.finalizer] }));
    }
    await client.delete({ ...outer.ref(outer.kind, "deleted"), namespace });
    const before = await inner.get("Deployment", "same");
    const nesting = folder.kind(
      "outer.ts",
      `kind: "${outer.kind}", creates: ["${inner.crd.name}"],
    render(chart, { name, spec }) {
      if (name === "deleted") throw new Error("this render shows no child");
      new ApiObject(chart, "inner", { apiVersion: "acme.example/v1", kind: "${inner.kind}", metadata: { name }, spec });
    }`,
    );
    expect(await look(1, "adopt", inner.module())).toContain(`Take over ${outer.crd.name} first`);
    await run(0, "adopt", inner.module(), nesting, "--set", namespace, "--remove-finalizer=acme.example/clean-up");
    await inner.allReady();
    expect(await inner.get("Deployment", "same")).toMatchObject({
      metadata: { uid: before?.metadata.uid },
      spec: before?.spec,
    });
    const left = (await inner.list(inner.kind, "Deployment", "PersistentVolumeClaim")).filter(
      ({ metadata }) => metadata.name === "deleted",
    );
    expect(left.map(({ kind, metadata }) => [kind, metadata.deletionTimestamp])).toEqual([
      ["PersistentVolumeClaim", undefined],
    ]);
  },
);

test("a kind may bring a new version, and an edit at the last moment still gets its hooks", async () => {
  const old = await oldKind(cluster, "operator");
  for (const name of ["same", "late"]) await old.install(name);
  await old.set(old.crd, "/spec/versions/0/subresources", {});
  front.handle = async (request) => {
    if (request.method === "PATCH" && /customresourcedefinitions(?!.*dryRun)/.test(request.url))
      await old.set(old.ref(old.kind, "late"), "/spec/image", "web:2");
    return handle(request);
  };
  await run(0, "adopt", old.module("", 'apiVersion: "acme.example/v2", formerVersions: ["v1"],'));
  front.handle = handle;
  await old.allReady();
  expect((await old.list("Job")).map(({ metadata }) => metadata.name)).toEqual(["late-pre-upgrade"]);
});

test("adopt fails if an instance that worked does not get ready", async () => {
  const old = await oldKind(cluster, "kro");
  await old.install("shop");
  const module = old.module(
    "",
    'rollout: { progressDeadlineSeconds: 1 }, readiness: [{ apiVersion: "v1", kind: "Secret", current: "false" }],',
  );
  expect(await run(1, "adopt", module)).toMatch(/the kind is taken over, but 1 instance stalled: \S+\/shop/);
});

test("an imported spec is served exactly as the old CRD had it", async () => {
  const spec = {
    type: "object",
    oneOf: [{ required: ["url"] }, { required: ["port"] }],
    properties: {
      url: { type: "string", format: "uri", pattern: "^https", description: "*/ `a`\n" },
      port: { "x-kubernetes-int-or-string": true, anyOf: [{ type: "integer" }, { type: "string" }] },
      size: { type: "integer", default: 1 },
      empty: { type: "object" },
    },
  };
  await client.create(crdOf("Link", spec));
  expect(await run(2, "import", "--spec", "Lnk")).toContain("Link.acme.example");
  expect(await run(0, "import", "--spec", "links")).toBe("link-spec.ts\n");
  expect(readFileSync(join(folder.path, "imports/link-spec.ts"), "utf8")).toMatch(
    /readonly size: number;.*readonly url\?: string;/s,
  );
  await look(0, "plan", folder.kind("link.ts", `kind: "Link", spec: ${JSON.stringify(spec)}`), "--adopt");
  await run(0, "adopt", folder.kind("link.ts", 'kind: "Link", spec', 'import { spec } from "./imports/link-spec.ts";'));
  const [version] = objectsAt(await client.get(refOf(crdOf("Link"))), "spec", "versions");
  expect(memberAt(version, "schema", "openAPIV3Schema", "properties", "spec")).toEqual(spec);
});
