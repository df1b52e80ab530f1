/** Provokes a message for each remedy of the table, takes the remedy from the printed text, follows it, and gets through in one round. */
import { type JsonObject, memberAt, textAt } from "@slipway/objects";
import { type RemedyName, remedyTable, splitRemedies } from "@slipway/objects/facts";
import { expect, test, vi } from "vitest";
import { crdOf } from "../take-over/old-objects.ts";
import { openStage, type Stage } from "./remedy-stage.ts";

interface Scene {
  /** Resolves to the text that offers the remedy. */
  provoke(stage: Stage): Promise<string>;
  /** Whether a command was refused, and has to pass when it is repeated. */
  readonly repeats?: true;
  through(stage: Stage): Promise<unknown>;
}

/** Two instances, of which one is named like a word of the children's names, meet a revision that is refused. */
const refused = (before: string, after: string, through: Scene["through"], settings = ""): Scene => ({
  repeats: true,
  async provoke(stage) {
    await stage.publish(before, 0, settings);
    for (const name of ["shop", "web"]) await stage.order(name);
    await stage.ready("shop", "web");
    return stage.publish(after, 1, settings);
  },
  through: (stage) => stage.ready("shop", "web").then(() => through(stage)),
});

const has = (reference: string, text: string) => (stage: Stage) =>
  stage.reach(reference, (each) => JSON.stringify(each)?.includes(text));
const lacks = (reference: string) => (stage: Stage) => stage.reach(reference, (each) => each === undefined);
const isReady = (stage: Stage) => stage.ready("shop");

/** One instance reports the remedy. */
const reported = (
  body: string,
  text: string,
  act: (stage: Stage) => Promise<unknown>,
  through: Scene["through"] = isReady,
): Scene => ({
  async provoke(stage) {
    await stage.publish(body);
    await act(stage);
    return stage.says("shop", text);
  },
  through,
});
const order = (stage: Stage) => stage.order("shop");
const create = ({ client, namespace }: Stage, kind: string, name: string, more: JsonObject = {}) =>
  client.apply(
    { apiVersion: "v1", kind, metadata: { name, namespace }, ...more },
    { fieldManager: "somebody", force: true },
  );

/** A revision stops at `blog`, the only instance that it breaks. */
const stopped = (through: Scene["through"]): Scene => ({
  async provoke(stage) {
    await stage.publish("job(name + '-1')");
    for (const name of ["blog", "shop"]) await stage.order(name);
    await stage.ready("blog", "shop");
    return stage.publish("job(name + '-2', { fails: name === 'blog' || undefined })", 1, "pruneLimit: 1");
  },
  through,
});

const waiting = (settings: string, window?: string): Scene => ({
  async provoke(stage) {
    const at = { group: "", version: "v1", kind: "Namespace", namespace: "", name: stage.namespace };
    if (window)
      await stage.client.patch(at, [
        { op: "add", path: "/metadata/annotations", value: { "slipway/maintenance-window": window } },
      ]);
    await stage.publish("settings(name, { v: '1' })", 0, settings);
    await order(stage).then(() => isReady(stage));
    return stage.publish("settings(name, { v: '2' })", 0, settings);
  },
  through: has("ConfigMap/shop", '"v":"2"'),
});
const inThreeDays = new Date(Date.now() + 3 * 86_400_000).toUTCString().slice(0, 3);

const ofSet = (
  before: string | undefined,
  after: string,
  through: Scene["through"],
  act?: (stage: Stage) => Promise<unknown>,
): Scene => ({
  repeats: true,
  async provoke(stage) {
    if (before !== undefined) await stage.apply(before);
    await act?.(stage);
    return stage.apply(after, 1);
  },
  through,
});
const contested = (value: string) =>
  ofSet("settings('a', { v: '1' })", "settings('a', { v: '2' })", has("ConfigMap/a", `"v":"${value}"`), (stage) =>
    create(stage, "ConfigMap", "a", { data: { v: "theirs" } }),
  );

const ofHelm = {
  labels: { "app.kubernetes.io/managed-by": "Helm" },
  annotations: { "meta.helm.sh/release-name": "old" },
};
const withClaim = "claim(name + '-data'); web(name + '-' + chart.namespace, { claim: name + '-data' })";
const withData = (path: string) => `db(name, { env: [{ name: "PGDATA", value: ${path} }] })`;
const deleting = "persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' }";
const service = "object('v1', 'Service', name, { spec: { ports: [{ port: 80 }] } })";
const failsUntilFixed = "fails: lookup('configmaps', 'fixed') ? undefined : true";
const afterFix = (scene: Scene): Scene => ({
  ...scene,
  provoke: (stage) => scene.provoke(stage).finally(() => create(stage, "ConfigMap", "fixed")),
});

/** An operator's object whose zone cannot change. */
const store = (zone: string) => `
  const zone = { type: "string", "x-kubernetes-validations": [{ rule: "self == oldSelf", message: "field is immutable" }] };
  const openAPIV3Schema = { type: "object", properties: { spec: { type: "object", properties: { zone } } } };
  object("apiextensions.k8s.io/v1", "CustomResourceDefinition", "stores.operator.example", { spec: {
    group: "operator.example", scope: "Namespaced", names: { kind: "Store", plural: "stores" },
    versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema } }],
  } });
  object("operator.example/v1", "Store", "a", { spec: { zone: "${zone}" } });`;

/** Something else owns the CRD that a kind is to take over. */
const ownedCrd = (
  marks: JsonObject,
  fieldManager = "installer",
  prepare?: (stage: Stage) => Promise<unknown>,
): Scene => ({
  repeats: true,
  async provoke(stage) {
    const crd = crdOf(stage.kind);
    await stage.client.create({ ...crd, metadata: { ...crd.metadata, ...marks } }, { fieldManager });
    await vi.waitFor(() => order(stage), 30_000);
    await prepare?.(stage);
    return stage.adopt();
  },
  through: isReady,
});

async function addGraphDefinition({ client, kind }: Stage) {
  const crd = crdOf("ResourceGraphDefinition", { type: "object", "x-kubernetes-preserve-unknown-fields": true });
  await client.create(
    JSON.parse(JSON.stringify(crd).replaceAll("acme.example", "kro.run").replace("Namespaced", "Cluster")),
  );
  const graph = {
    apiVersion: "kro.run/v1",
    kind: "ResourceGraphDefinition",
    metadata: { name: "app" },
    spec: { schema: { group: "acme.example", kind } },
  };
  await vi.waitFor(() => client.create(graph), 30_000);
}

const scenes: Record<RemedyName, readonly [Scene, ...Scene[]]> = {
  KeepClaim: [
    refused(
      withClaim,
      withClaim.replaceAll("-data", "-disk"),
      has("PersistentVolumeClaim/shop-data", '"slipway/instance"'),
    ),
    // Nothing but their number links the old volume with the new one.
    refused(
      withClaim,
      "db(name + '-server', { path: '/var/db', image: 'db:2' })",
      has("StatefulSet/web-server", '"claimName":"web-data"'),
    ),
    refused(
      "db(name + '-a', { serviceName: name })",
      "db(name + '-b', { serviceName: name, image: 'db:2' })",
      has("StatefulSet/web-a", "db:2"),
    ),
  ],
  AllowUnmount: [refused(withClaim, withClaim.replaceAll("-data", "-disk"), (stage) => stage.says("web", "web-data"))],
  AllowDataPath: [refused(withData("'/data/1'"), withData("'/data/' + name"), has("StatefulSet/web", '"/data/web"'))],
  RepointClaim: [
    {
      repeats: true,
      async provoke(stage) {
        const inner = await openStage();
        await inner.publish(withData("spec.path"));
        const nesting = (path: string) =>
          `object("acme.example/v1", "${inner.kind}", name, { spec: { path: "${path}" } })`;
        await stage.publish(nesting("/data/1"), 0, "", inner.kind);
        await order(stage).then(() => isReady(stage));
        return stage.publish(nesting("/data/2"), 1, "", inner.kind);
      },
      through: has("StatefulSet/shop", "/data/2"),
    },
  ],
  AllowPrune: [
    refused(
      `db(name, { replicas: 2, ${deleting} })`,
      `db(name, { ${deleting} })`,
      lacks("PersistentVolumeClaim/data-web-1"),
    ),
  ],
  AllowReplacement: [
    refused(
      "web(name)",
      "web(name, { app: 'new', strategy: { type: 'Recreate' } })",
      has("Deployment/web", "Recreate"),
    ),
  ],
  RaisePruneLimit: [refused("settings(name)", "", lacks("ConfigMap/web"))],
  ReleaseChild: [refused(`settings(name); ${service}`, "settings(name)", lacks("Service/web"))],
  ReleaseClaim: [
    {
      async provoke(stage) {
        await stage.publish("web(name)");
        await order(stage).then(() => isReady(stage));
        await stage.publish("claim(name); web(name, { claim: name })");
        return (await stage.run("kinds", "undo", stage.kind)).output;
      },
      through: (stage) => stage.reach("Deployment/shop", (each) => !JSON.stringify(each?.spec).includes("claimName")),
    },
  ],
  ScaleDown: [
    {
      async provoke(stage) {
        await stage.publish(`db(name, { ${deleting} })`);
        await order(stage).then(() => isReady(stage));
        await stage.publish(`db(name, { replicas: 2, ${deleting} })`);
        return (await stage.run("kinds", "undo", stage.kind)).output;
      },
      through: (stage) =>
        stage.reach(
          "StatefulSet/shop",
          (each) =>
            memberAt(each, "spec", "replicas") === 1 && !each?.metadata.annotations?.["slipway/rendered-replicas"],
        ),
    },
  ],
  ForgetSecrets: [
    reported("object('v1', 'Secret', name, { stringData: { key: secret('key') } })", "is gone", async (stage) => {
      await order(stage).then(() => isReady(stage));
      const name = textAt(await stage.get("App/shop"), "metadata", "annotations", "slipway/generated-secret");
      await stage.client.delete(stage.ref(`Secret/${name}`));
    }),
  ],
  EmptySecretKey: [
    reported(
      "object('v1', 'Secret', name, { stringData: { key: secret('jane@example.com', spec.options) } })",
      "is not hex",
      (stage) =>
        order(stage)
          .then(() => isReady(stage))
          .then(() => stage.order("shop", { options: { format: "hex" } })),
    ),
  ],
  AdoptChild: [
    reported("settings(name)", "already exists", (stage) =>
      create(stage, "ConfigMap", "shop").then(() => order(stage)),
    ),
  ],
  RetryHook: [
    afterFix(
      reported(
        `hook(job(name, { ${failsUntilFixed}, annotations: { 'helm.sh/hook-delete-policy': 'hook-failed' } }), 'pre-install')`,
        "slipway/hook=retry",
        order,
      ),
    ),
  ],
  SkipHook: [
    reported(
      "hook(job(name, { fails: true }), 'pre-delete')",
      "slipway/hook=skip",
      (stage) =>
        order(stage)
          .then(() => isReady(stage))
          .then(() => stage.client.delete(stage.ref("App/shop"))),
      lacks("App/shop"),
    ),
  ],
  RunInstallHooks: [
    reported(
      "settings(name); hook(job(name + '-seed'), 'post-install')",
      "Install hooks were skipped",
      async (stage) => {
        await order(stage).then(() => isReady(stage));
        const annotations = { ...(await stage.get("App/shop"))?.metadata.annotations };
        await stage.client.delete(stage.ref("App/shop"));
        for (const gone of ["App/shop", "ConfigMap/shop", "Job/shop-seed"]) await lacks(gone)(stage);
        await stage.order("shop", {}, { annotations });
      },
      has("Job/shop-seed", "Complete"),
    ),
  ],
  DeleteJobOrPod: [
    afterFix(reported(`hook(job(name, { ${failsUntilFixed} }), 'pre-install')`, "kubectl delete job", order)),
    {
      repeats: true,
      async provoke(stage) {
        await create(stage, "ResourceQuota", "room", { spec: { hard: { pods: "1" } } });
        await stage.reach("ResourceQuota/room", (each) => memberAt(each, "status", "used"));
        await stage.apply("web('old')");
        return stage.apply("web('new')", 1, "--timeout=15");
      },
      through: lacks("Deployment/old"),
    },
  ],
  CreateClass: [
    reported(
      "db(name, { volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: { ...disk, storageClassName: 'fast' } }] })",
      "kubectl create",
      order,
    ),
  ],
  RestartPods: [
    reported(
      "settings(name, { v: spec.v ?? '1' }); web(name, { envFrom: [{ configMapRef: { name } }] })",
      "keep the old values",
      (stage) =>
        order(stage)
          .then(() => isReady(stage))
          .then(() => stage.order("shop", { v: "2" })),
      (stage) => stage.reach("App/shop", (each) => !JSON.stringify(each?.status).includes("old values")),
    ),
  ],

  Undo: [
    stopped((stage) => stage.ready("blog", "shop")),
    {
      // The next revision cannot change the selector that the stopped one has made, but an undo can.
      repeats: true,
      async provoke(stage) {
        await stage.publish("web(name)");
        await order(stage).then(() => isReady(stage));
        await stage.publish(
          "annotate('Deployment', { 'slipway/replace-on-change': 'true' }); web(name, { app: 'b' }); job(name, { fails: true })",
          1,
        );
        return stage.publish("web(name, { image: 'web:2' })", 1);
      },
      through: has("Deployment/shop", "web:2"),
    },
  ],
  SkipInstances: [stopped((stage) => has("Job/shop-2", "Complete")(stage).then(() => stage.ready("blog")))],
  Resume: [stopped(has("Job/shop-2", "Complete"))],
  Approve: [waiting("stages: [{ approval: true }],")],
  ApproveNow: [waiting("", `${inThreeDays} 02:00-04:00 UTC`)],

  KeepCrd: [ownedCrd({ labels: { "kustomize.toolkit.fluxcd.io/name": "crds" } })],
  UnlabelCrd: [ownedCrd({ labels: { "kro.run/resource-graph-definition-name": "app" } })],
  UnannotateCrd: [
    ownedCrd({ annotations: { "meta.helm.sh/release-name": "gone", "meta.helm.sh/release-namespace": "default" } }),
  ],
  DisownCrd: [
    ownedCrd({ ownerReferences: [{ apiVersion: "installer.example/v1", kind: "Bundle", name: "app", uid: "1" }] }),
    ownedCrd({}, "Terraform"),
  ],
  DeleteGraphDefinition: [ownedCrd({}, "kro", addGraphDefinition)],

  DeleteMember: [ofSet("settings('a'); claim('a')", "settings('a')", lacks("PersistentVolumeClaim/a"))],
  Recreate: [ofSet(store("east"), store("west"), has("Store/a", '"zone":"west"'))],
  NoHooks: [
    ofSet(
      undefined,
      "settings('a'); job('a', { fails: true, annotations: { 'helm.sh/hook': 'pre-install' } })",
      has("ConfigMap/a", '"a"'),
    ),
  ],
  Adopt: [
    ofSet(undefined, "settings('a', { v: '1' })", has("ConfigMap/a", '"v":"1"'), (stage) =>
      create(stage, "ConfigMap", "a", { metadata: { name: "a", namespace: stage.namespace, ...ofHelm } }),
    ),
  ],
  TakeFields: [contested("2")],
  LeaveFields: [contested("theirs")],
  AllowEmpty: [ofSet("settings('a')", "", lacks("ConfigMap/a"))],
  NoPrune: [ofSet("for (const name of 'abcdefghijkl') settings(name)", "settings('a')", has("ConfigMap/b", '"b"'))],
  PruneMore: [ofSet("for (const name of 'abcdefghijkl') settings(name)", "settings('a')", lacks("ConfigMap/b"))],
};

const rows = (Object.keys(remedyTable) as RemedyName[]).flatMap((name) =>
  scenes[name].map((scene, index) => [name, index + 1, scene] as const),
);

/** CI follows these, and only the first of KeepClaim's many scenes. */
const sample: readonly RemedyName[] = [
  "AdoptChild",
  "Adopt",
  "TakeFields",
  "LeaveFields",
  "KeepClaim",
  "AllowDataPath",
  "RetryHook",
  "Resume",
];

for (const [name, number, scene] of rows) {
  const tags = sample.includes(name) && (number === 1 || name !== "KeepClaim") ? ["ci"] : [];
  test.concurrent(`${name} gets through as it is printed: scene ${number}`, { tags }, () => follow(name, scene));
}

async function follow(name: RemedyName, scene: Scene): Promise<void> {
  const stage = await openStage();
  const printed = await scene.provoke(stage);
  const { texts, remedies } = splitRemedies(printed);
  const offered = remedies.filter((each) => each.name === name);
  expect(offered, printed).not.toEqual([]);
  if (remedyTable[name].cost === "data") {
    const before = texts.slice(0, remedies.indexOf(offered[0] as never) + 1).join("");
    expect(before, "the way that keeps the data comes first").toMatch(
      /[Tt]o keep (it|that value)|keeps its|Restore it|Publish a revision that mounts it/,
    );
  }
  // The line that keeps the claims of a StatefulSet may come with one that lets it be replaced.
  const needed = remedies.filter(
    (each) =>
      each.name === name ||
      (name === "KeepClaim" && each.name === "AllowReplacement") ||
      (name === "KeepCrd" && each.name === "UnlabelCrd"),
  );
  await stage.follow(needed, scene.repeats === true);
  await scene.through(stage);
}
