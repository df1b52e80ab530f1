import { text as readText } from "node:stream/consumers";
import { createPlan, deleteSet, deploy, obstaclesOf } from "@slipway/deploy";
import type { JsonObject, KubeClient, KubernetesObject } from "@slipway/objects";
import { parseJson } from "@slipway/objects";
import { beforeAll, describe, expect, test } from "vitest";
import { serve } from "../kube-client/test-server.ts";
import { collect, compiled, configMap, member, type Run } from "./deploy-contract.ts";
import { fastHost } from "./fast-host.ts";

/** What is there first, what is asked for then, and what the plan says about it. */
interface Vector {
  readonly given: string;
  readonly first: readonly JsonObject[];
  readonly next: readonly JsonObject[];
  /** `change Kind/name`, in the order of the plan. */
  readonly plan: readonly string[];
  /** Is in what the run says about an object that is blocked or has to be made anew. */
  readonly says?: string;
  /** What a field is afterwards: kind, name, path, value. */
  readonly holds?: readonly [kind: string, name: string, path: string, value: unknown];
}

const group = "vectors.example.com";
export const spec = (properties: JsonObject, rest: JsonObject = {}): JsonObject => ({
  schema: {
    openAPIV3Schema: { type: "object", properties: { spec: { type: "object", properties, ...rest } } },
  },
});
export const definition = (kind: string, versions: readonly JsonObject[], scope = "Namespaced"): JsonObject => ({
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: `${kind.toLowerCase()}s.${group}` },
  spec: { group, scope, names: { kind, plural: `${kind.toLowerCase()}s` }, versions },
});
export const version = (name: string, schema: JsonObject, storage = true): JsonObject => ({
  name,
  served: true,
  storage,
  ...schema,
});
export const custom = (kind: string, name: string, rest: JsonObject, apiVersion = "v1"): JsonObject => ({
  apiVersion: `${group}/${apiVersion}`,
  kind,
  metadata: { name },
  spec: rest,
});
const text = { type: "string" };

const podTemplate = (image: string): JsonObject => ({
  metadata: { labels: { app: "a" } },
  spec: { restartPolicy: "Never", containers: [{ name: "c", image, env: [{ name: "PASSWORD", value: "hunter2" }] }] },
});
const job = (image: string): JsonObject => ({
  apiVersion: "batch/v1",
  kind: "Job",
  metadata: { name: "migrate" },
  spec: { template: podTemplate(image) },
});
const claimSpec = (storage: string): JsonObject => ({
  accessModes: ["ReadWriteOnce"],
  resources: { requests: { storage } },
});
export const claim = (storage: string): JsonObject => ({
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  metadata: { name: "data" },
  spec: claimSpec(storage),
});
export const statefulSet = (template: string): JsonObject => ({
  apiVersion: "apps/v1",
  kind: "StatefulSet",
  metadata: { name: "db" },
  spec: {
    serviceName: "db",
    selector: { matchLabels: { app: "a" } },
    template: { metadata: { labels: { app: "a" } }, spec: { containers: [{ name: "c", image: "db:1" }] } },
    volumeClaimTemplates: [{ metadata: { name: template }, spec: claimSpec("1Gi") }],
  },
});
export const web = (rest: JsonObject): JsonObject => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "web" },
  spec: {
    selector: { matchLabels: { app: "a" } },
    template: { metadata: { labels: { app: "a" } }, spec: { containers: [{ name: "c", image: "web:1" }] } },
    ...rest,
  },
});
export const service = (port: number): JsonObject => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name: "web" },
  spec: { selector: { app: "a" }, ports: [{ name: "http", port }] },
});
const clusterRole = (name: string, rest: JsonObject = { rules: [] }): JsonObject => ({
  apiVersion: "rbac.authorization.k8s.io/v1",
  kind: "ClusterRole",
  metadata: { name },
  ...rest,
});
const marked = (name: string, annotation: string, value: string): JsonObject =>
  configMap(name, { a: "1" }, { annotations: { [annotation]: value } });

const nullable = definition("Null", [
  version("v1", spec({ foo: { ...text, nullable: true, default: "d" }, bar: { ...text, default: "d" } })),
]);
const fixed = definition("Fixed", [
  version(
    "v1",
    spec({ a: text }, { "x-kubernetes-validations": [{ rule: "self == oldSelf", message: "stays as it is" }] }),
  ),
]);
const aggregated = clusterRole("vector-all", {
  aggregationRule: { clusterRoleSelectors: [{ matchLabels: { "vectors.example.com/all": "true" } }] },
  rules: [],
});
const odd = ["vector a b", "vector:y_z", "vector-日本"].map((name) => clusterRole(name));

const vectors: readonly Vector[] = [
  {
    given: "fields that only the server sets",
    first: [configMap("a")],
    next: [configMap("a", { a: "1" }, { creationTimestamp: null, resourceVersion: "7", uid: "u" })],
    plan: [],
  },
  {
    given: "a new field that already has its value: the set must own it to notice later changes",
    first: [web({})],
    next: [web({ replicas: 1 })],
    plan: ["change Deployment/web"],
  },
  {
    given: "an object that its definition in the same input refuses",
    first: [configMap("a")],
    next: [configMap("a"), definition("Early", [version("v1", spec({ a: text }))]), custom("Early", "e", { a: 1 })],
    plan: [`create CustomResourceDefinition/earlys.${group}`, "blocked Early/e"],
    says: "spec.a in body must be of type string",
  },
  {
    given: "a definition that is dropped while its object stays",
    first: [definition("Needed", [version("v1", spec({}))]), custom("Needed", "n", {})],
    next: [custom("Needed", "n", {})],
    plan: [`keep CustomResourceDefinition/neededs.${group}`],
  },
  {
    given: "a field that a definition and its object gain together",
    first: [definition("Growing", [version("v1", spec({ a: text }))]), custom("Growing", "g", { a: "1" })],
    next: [
      definition("Growing", [version("v1", spec({ a: text, b: text }))]),
      custom("Growing", "g", { a: "1", b: "2" }),
    ],
    plan: [`change CustomResourceDefinition/growings.${group}`, "change Growing/g"],
    holds: ["Growing", "g", "spec.b", "2"],
  },
  {
    given: "annotations that ask before pruning, or forbid creating",
    first: [configMap("stays"), marked("a", "argocd.argoproj.io/sync-options", "Prune=confirm")],
    next: [configMap("stays"), marked("b", "kapp.k14s.io/noop", "")],
    plan: ["blocked ConfigMap/a"],
    says: "--delete ConfigMap/a",
    holds: ["ConfigMap", "b", "data", undefined],
  },
  {
    given: "declared dependencies against the order of kinds",
    first: [configMap("stays")],
    next: [
      marked("last", "config.kubernetes.io/depends-on", "rbac.authorization.k8s.io/ClusterRole/vector-late"),
      {
        ...clusterRole("vector-late"),
        metadata: { name: "vector-late", annotations: { "kapp.k14s.io/change-rule.a": "upsert after upserting g" } },
      },
      marked("stays", "kapp.k14s.io/change-group", "g"),
    ],
    plan: ["change ConfigMap/stays", "create ClusterRole/vector-late", "create ConfigMap/last"],
  },
  {
    given: "nulls, where one field may be null and the other has a default",
    first: [nullable, custom("Null", "a", { foo: null, bar: null })],
    next: [nullable, custom("Null", "a", { foo: null, bar: null })],
    plan: [],
    holds: ["Null", "a", "spec", { foo: null, bar: "d" }],
  },
  {
    given: "another claim template of a StatefulSet",
    first: [statefulSet("data")],
    next: [statefulSet("files")],
    plan: ["recreate StatefulSet/db"],
    says: "spec",
  },
  {
    given: "another image of a Job",
    first: [job("a:1")],
    next: [job("a:2")],
    plan: ["recreate Job/migrate"],
    says: "spec.template",
  },
  {
    given: "a claim that shrinks before it is bound: it is never made anew",
    first: [{ ...claim("2Gi"), spec: { ...claimSpec("2Gi"), volumeName: "absent" } }],
    next: [{ ...claim("1Gi"), spec: { ...claimSpec("1Gi"), volumeName: "absent" } }],
    plan: ["blocked PersistentVolumeClaim/data"],
    says: "spec",
  },
  {
    given: "a custom object whose rules forbid the change",
    first: [fixed, custom("Fixed", "a", { a: "1" })],
    next: [fixed, custom("Fixed", "a", { a: "2" })],
    plan: ["recreate Fixed/a"],
    says: "stays as it is",
  },
  {
    given: "another port of a Service that nobody else touches",
    first: [service(80)],
    next: [service(8080)],
    plan: ["change Service/web"],
  },
  {
    given: "replicas that are no longer set go back to their default",
    first: [web({ replicas: 3 })],
    next: [web({})],
    plan: ["change Deployment/web"],
    holds: ["Deployment", "web", "spec.replicas", 1],
  },
  {
    given: "marks that keep objects, each of another tool",
    first: [
      configMap("stays"),
      marked("a", "helm.sh/resource-policy", "Keep "),
      marked("b", "kustomize.toolkit.fluxcd.io/prune", "Disabled"),
      marked("c", "argocd.argoproj.io/sync-options", "Validate=false, Prune=false"),
      marked("d", "client.lifecycle.config.k8s.io/deletion", "detach"),
      marked("e", "cli-utils.sigs.k8s.io/on-remove", "keep"),
      marked("f", "kapp.k14s.io/delete-strategy", "orphan"),
    ],
    next: [configMap("stays")],
    plan: ["a", "b", "c", "d", "e", "f"].map((name) => `forget ConfigMap/${name}`),
    holds: ["ConfigMap", "f", "data.a", "1"],
  },
  {
    given: "names that only RBAC has",
    first: [configMap("stays"), ...odd],
    next: [configMap("stays")],
    plan: ["delete ClusterRole/vector a b", "delete ClusterRole/vector-日本", "delete ClusterRole/vector:y_z"],
  },
  {
    given: "the rules of an aggregated role, which are not the set's",
    first: [aggregated],
    next: [aggregated],
    plan: [],
  },
];

/** The test vectors of the engine that are about a plan, and what comes of it. */
export function deployVectors(name: string, open: () => Promise<KubeClient>): void {
  describe(`vectors on ${name}`, () => {
    let client: KubeClient;
    let count = 0;
    beforeAll(async () => {
      client = await open();
    }, 300_000);

    /** Runs in a namespace of its own. */
    async function home(): Promise<(objects: readonly JsonObject[], options?: object) => Promise<Run>> {
      count += 1;
      const namespace = `vector-${count}`;
      await client.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
      const set = { name: "shop", namespace };
      return (objects, options = {}) =>
        collect(deploy(objects.map(compiled), client, { set, waits: false, pruneLimit: 1, ...options }));
    }

    test.for(vectors)("$given", async ({ first, next, plan, says, holds }) => {
      const apply = await home();
      const namespace = `vector-${count}`;
      expect((await apply(first)).failures).toEqual([]);
      const run = await apply(next);
      expect(run.plan).toEqual(plan);
      const words = JSON.stringify([run.failures, run.fields]);
      if (says !== undefined) expect(words).toContain(says);
      expect(words).not.toContain("hunter2");
      if (holds === undefined) return;
      const [kind, object, path, value] = holds;
      const served = (await client.kinds()).find(
        (each) => each.kind === kind && (each.group !== "" || kind === "ConfigMap"),
      );
      const live = await client.get({ group: "", version: "v1", kind, ...served, namespace, name: object });
      expect(member(live, ...path.split("."))).toEqual(value);
    });

    test("a namespace, its content, a definition and its object are four creations, and the cluster stays as it is", async () => {
      const set = { name: "shop", namespace: "default" };
      const gadgets = definition("Gadget", [version("v1", spec({}))]);
      const objects = [
        { apiVersion: "v1", kind: "Namespace", metadata: { name: "vector-new" } },
        configMap("a", { a: "1" }, { namespace: "vector-new" }),
        gadgets,
        custom("Gadget", "g", {}),
      ];
      const plan = await createPlan(objects.map(compiled), client, { set });
      expect(plan.stages.flatMap(({ items }) => items.map(({ action }) => action))).toEqual(Array(4).fill("create"));
      const ref = { group: "", version: "v1", kind: "Namespace", namespace: "", name: "vector-new" };
      expect(await client.get(ref)).toBeUndefined();
    });

    test("a namespace that is dropped stays while it holds a member", async () => {
      const apply = await home();
      const inner = { apiVersion: "v1", kind: "Namespace", metadata: { name: `vector-${count}-inner` } };
      const [a, b] = ["a", "b"].map((name) => configMap(name, { a: "1" }, { namespace: inner.metadata.name }));
      await apply([inner, a as JsonObject, b as JsonObject]);
      expect((await apply([a as JsonObject])).plan).toEqual([
        "delete ConfigMap/b",
        `keep Namespace/${inner.metadata.name}`,
      ]);
    });

    test("an object that is being deleted is waited for, and made anew", async () => {
      const apply = await home();
      const ref = { group: "", version: "v1", kind: "ConfigMap", namespace: `vector-${count}`, name: "a" };
      const held = configMap("a", { a: "1" }, { finalizers: ["x.io/f"] });
      await apply([held]);
      await client.delete(ref);
      const before = await client.get(ref);
      const timedOut = await apply([configMap("a")], { timeoutMs: 0 });
      expect(timedOut.failures).toEqual([expect.stringContaining("finalizer x.io/f")]);
      const confirm = () => client.patch(ref, [{ op: "remove", path: "/metadata/finalizers" }]).then(() => true);
      expect(await apply([configMap("a")], { confirm })).toMatchObject({ failures: [], plan: ["create ConfigMap/a"] });
      expect((await client.get(ref))?.metadata.uid).not.toBe(before?.metadata.uid);
    });

    test("objects move to a new version with a new default, and stay appliable", async () => {
      const apply = await home();
      const one = version("v1", spec({ a: text }));
      const two = version("v2", spec({ a: text, b: { ...text, default: "d" } }), false);
      const old = [definition("Moving", [one]), custom("Moving", "m", { a: "1" })];
      const next = [definition("Moving", [one, two]), custom("Moving", "m", { a: "1" }, "v2")];
      expect((await apply(old)).failures).toEqual([]);
      expect((await apply(next)).failures).toEqual([]);
      const changed = [definition("Moving", [one, two]), custom("Moving", "m", { a: "2" }, "v2")];
      expect((await apply(changed)).failures).toEqual([]);
    });

    test("members whose kind is gone are forgotten", async () => {
      const apply = await home();
      const passing = definition("Passing", [version("v1", spec({}))]);
      await apply([passing, custom("Passing", "p", {}), configMap("a")]);
      await client.delete({
        group: "apiextensions.k8s.io",
        version: "v1",
        kind: "CustomResourceDefinition",
        namespace: "",
        name: `passings.${group}`,
      });
      await expect
        .poll(async () => (await client.kinds({ refresh: true })).some(({ kind }) => kind === "Passing"), {
          timeout: 20_000,
        })
        .toBe(false);
      const run = await apply([configMap("a")]);
      expect(run.plan.toSorted()).toEqual([`forget CustomResourceDefinition/passings.${group}`, "forget Passing/p"]);
      expect(run.summary).toMatchObject({ failed: 0 });
    });

    test("a Service port that somebody else holds as well is blocked, and they are named", async () => {
      const apply = await home();
      await apply([service(80)]);
      const theirs = { ...service(80), metadata: { name: "web", namespace: `vector-${count}` } } as KubernetesObject;
      await client.apply(theirs, { fieldManager: "kubectl" });
      expect((await apply([service(8080)])).failures.join()).toContain('"kubectl"');
    });

    test("an unknown field of a custom object is final at once", async () => {
      const apply = await home();
      const strict = definition("Strict", [version("v1", spec({ a: text }))]);
      await apply([strict]);
      const { summary, failures } = await apply([strict, custom("Strict", "s", { b: "1" })]);
      expect(summary).toMatchObject({ failed: 1 });
      expect(failures.join()).toContain(".spec.b");
    });

    test("a role and its binding come in one run, for a user who may not bind every role", async () => {
      await home();
      const namespace = `vector-${count}`;
      const rbac = { apiVersion: "rbac.authorization.k8s.io/v1", metadata: { name: "r" } };
      const jane = { apiGroup: "rbac.authorization.k8s.io", kind: "User", name: "jane" };
      const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "admin" };
      const rights = { ...rbac, kind: "RoleBinding", metadata: { name: "jane", namespace }, roleRef, subjects: [jane] };
      await client.create(rights);
      const role = {
        ...rbac,
        kind: "Role",
        rules: [{ apiGroups: [""], resources: ["configmaps"], verbs: ["get"] }],
      };
      const binding = {
        ...rbac,
        kind: "RoleBinding",
        roleRef: { ...roleRef, kind: "Role", name: "r" },
        subjects: [jane],
      };
      const objects = [binding, role].map(compiled);
      const options = { set: { name: "shop", namespace }, waits: false };
      const hers = client.as({ name: "jane", groups: ["system:authenticated"] });
      // A real server sees the binding, and fills in the role "admin", a moment later.
      await expect
        .poll(() => createPlan([compiled(role)], hers, options).then(obstaclesOf), { timeout: 30_000 })
        .toEqual([]);
      const plan = await createPlan(objects, hers, options);
      const changes = plan.stages.flatMap(({ items }) => items);
      expect(changes.map(({ action, target }) => `${action} ${target.ref.kind}`)).toEqual([
        "create Role",
        "create RoleBinding",
      ]);
      expect(await collect(deploy(objects, hers, options))).toMatchObject({ failures: [], summary: { created: 2 } });
    });

    test("a webhook that does not answer yet is waited for, with one warning", async () => {
      await home();
      const namespace = `vector-${count}`;
      await using webhook = await serve(async ({ body }) => {
        const { request } = parseJson(await readText(body)) as { readonly request: { readonly uid: string } };
        const response = { uid: request.uid, allowed: true };
        const review = { apiVersion: "admission.k8s.io/v1", kind: "AdmissionReview", response };
        return { status: 200, headers: { "content-type": "application/json" }, body: JSON.stringify(review) };
      });
      const configurations = {
        group: "admissionregistration.k8s.io",
        version: "v1",
        kind: "ValidatingWebhookConfiguration",
        namespace: "",
        name: "vector",
      };
      const clientConfig = (url: string): JsonObject => ({ url, caBundle: btoa(webhook.certificates.ca) });
      await client.create({
        apiVersion: "admissionregistration.k8s.io/v1",
        kind: configurations.kind,
        metadata: { name: "vector" },
        webhooks: [
          {
            name: "vector.example.com",
            clientConfig: clientConfig("https://127.0.0.1:1"), // refuses connections
            rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["configmaps"] }],
            objectSelector: { matchLabels: { "vectors.example.com/webhook": "true" } },
            admissionReviewVersions: ["v1"],
            sideEffects: "None",
          },
        ],
      });
      // A real server hears of the webhook a moment later.
      const watched = { "vectors.example.com/webhook": "true" };
      const asked = { ...configMap("probe", {}, { namespace, labels: watched }) } as KubernetesObject;
      await expect
        .poll(() => client.create(asked, { dryRun: true }).then(() => "", String), { timeout: 30_000 })
        .toContain("refused");
      const warnings: string[] = [];
      const options = { set: { name: "shop", namespace }, waits: false };
      const objects = [configMap("a", { a: "1" }, { labels: watched })].map(compiled);
      for await (const event of deploy(objects, client, options)) {
        if (event.type === "failed") throw new Error(event.message);
        if (event.type !== "warning") continue;
        warnings.push(event.message);
        const value = clientConfig(webhook.url);
        await client.patch(configurations, [{ op: "replace", path: "/webhooks/0/clientConfig", value }]);
      }
      await client.delete(configurations);
      expect(warnings).toEqual([expect.stringContaining('failed calling webhook "vector.example.com"')]);
      expect(await client.get({ group: "", version: "v1", kind: "ConfigMap", namespace, name: "a" })).toBeDefined();
    });

    test("of two runs at once one works, and the other says who does", async () => {
      const apply = await home();
      const never = { state: "waiting", message: "never ready" } as const;
      const first = deploy([compiled(configMap("a"))], client, {
        set: { name: "shop", namespace: `vector-${count}` },
        readinessRules: new Map([["ConfigMap", () => never]]),
        holder: "jane@laptop/1",
        host: fastHost(),
        idleMs: Number.POSITIVE_INFINITY,
        timeoutMs: Number.POSITIVE_INFINITY,
      });
      while ((await first.next()).value?.type !== "waiting");
      await expect(apply([configMap("b")])).rejects.toThrow(
        /set vector-\d+\/shop: jane@laptop\/1\/\w+ has been working on it since/,
      );
      await first.return(undefined);
    });

    test("a namespace that cannot go says which object and which finalizer hold it", async () => {
      const apply = await home();
      const name = `vector-${count}-held`;
      const owner = configMap("owner", {}, { namespace: name });
      await apply([{ apiVersion: "v1", kind: "Namespace", metadata: { name } }, owner]);
      const ref = { group: "", version: "v1", kind: "ConfigMap", namespace: name, name: "owner" };
      const { uid = "" } = (await client.get(ref))?.metadata ?? {};
      const ownerReferences = [{ apiVersion: "v1", kind: "ConfigMap", name: "owner", uid }];
      const held = configMap("held", {}, { namespace: name, finalizers: ["x.io/f"], ownerReferences });
      await client.create(held as KubernetesObject);
      const waiting: string[] = [];
      const host = fastHost();
      for await (const event of deleteSet(client, {
        set: { name: "shop", namespace: `vector-${count}` },
        host,
        timeoutMs: Number.POSITIVE_INFINITY,
      })) {
        if (event.type !== "waiting") continue;
        if (waiting.length > 0 || !/configmaps.*x\.io\/f/.test(event.message)) continue;
        waiting.push(`${event.ref.name}: ${event.message}`);
        await client.patch({ ...ref, name: "held" }, [{ op: "remove", path: "/metadata/finalizers" }]);
      }
      expect(waiting.at(-1)).toContain(`${name}: Some resources are remaining: configmaps. has 1 resource instances`);
      expect(waiting.at(-1)).toContain(`ConfigMap/${name}/held: finalizer x.io/f has no running owner`);
    });
  });
}
