/** Nothing irreversible happens before what could still refuse the change, and nothing goes before what needs it. */
import { undoRollout } from "@slipway/kinds/controller";
import { ApiStatusError, failure, type KubeClient } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { expect, onTestFinished, test, vi } from "vitest";
import { hookOn, listedScene, listing, nested, settings, web } from "../../support/listed-scene.ts";
import { kinds, type Live, messageOf, type Platform, patience } from "../../support/platform.ts";

type Scene = Awaited<ReturnType<typeof listedScene>>;

const refused = "False ApplyFailed, stalled";
const migration = hookOn("pre-upgrade");
const smokeTest = hookOn("post-upgrade", "waits");
const overLimit = { resources: { requests: { memory: "256Mi" }, limits: { memory: "128Mi" } } };
/** A server without `--allow-privileged` would refuse `privileged` before Pod Security sees it. */
const privileged = { securityContext: { capabilities: { add: ["SYS_ADMIN"] } } };
const service = (name: string) => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name },
  spec: { ports: [{ port: 80 }] },
});

async function enforceBaseline({ admin, kind }: Scene) {
  const metadata = { name: kind.namespace, labels: { "pod-security.kubernetes.io/enforce": "baseline" } };
  await admin.apply({ apiVersion: "v1", kind: "Namespace", metadata }, { fieldManager: "test" });
}

async function limitServices({ create, kind }: Scene, count: string) {
  const quota = refOf(await create("v1", "ResourceQuota", { hard: { services: count } }));
  await expect.poll(async () => (await kind.get(quota))?.status?.used?.services, patience).toBe(count);
}

export function dryRunCases(platform: () => Platform) {
  test.for<[string, object[], string]>([
    ["a changed child is invalid", [web(overLimit)], "memory limit"],
    ["a new child is invalid", [web(), web(overLimit, { name: "new", app: "new" })], "memory limit"],
    ["a child has an immutable field and an invalid one", [web(overLimit, { app: "other" })], "memory limit"],
    ["a field has the wrong type", [web({ args: "text" })], "args"],
    ["a field is not declared", [web({ colour: "red" })], "colour"],
    ["a quantity is malformed", [web({ resources: { requests: { memory: "32MB" } } })], "quantities must match"],
    ["a new child has bad base64", [web(), settings("new", { binaryData: { key: "!" } })], "base64"],
    ["Pod Security refuses the pods", [web(privileged)], "its pods would be refused: violates PodSecurity"],
  ])("the migration of an edit waits while %s", async ([, children, message]) => {
    const scene = await listedScene(platform());
    const { kind } = scene;
    await enforceBaseline(scene);
    await kind.ready(listing(migration, web()));
    const stalled = await kind.reach(await kind.order(listing(migration, ...children)), refused, message);
    expect(messageOf(stalled)).toContain("the pre-upgrade hook waits");
    expect(await kind.names(kinds.job)).toEqual([]);
    expect(await kind.list(kinds.deployment)).toMatchObject([{ metadata: { generation: 1 } }]);
    await kind.ready(listing(migration, web({ image: "web:2" })));
    expect(await kind.names(kinds.job)).toEqual(["pre-upgrade"]);
  });

  async function migrates({ kind }: Scene, ...children: object[]) {
    await kind.ready(listing(migration, web()));
    await kind.order(listing(migration, ...children));
    await expect.poll(() => kind.names(kinds.job), patience).toEqual(["pre-upgrade"]);
  }

  test.for<[string, object[]]>([
    ["an immutable field", [web({}, { app: "other" })]],
    ["a missing object", [web({}, { pod: { serviceAccountName: "missing" } })]],
    [
      "a missing kind",
      [web({ image: "web:2" }), { apiVersion: "inner.example/v1", kind: "App", metadata: { name: "a" } }],
    ],
  ])("%s holds up no hook", async ([, children]) => migrates(await listedScene(platform()), ...children));

  const converting = "failed to convert new object (h1/w1; apps/v1, Kind=Deployment) to proper version";
  const undecodable = "unable to convert unstructured object to apps/v1, Kind=Deployment: quantities must match";
  test.for<[string, boolean]>([
    [`${converting}: ${undecodable}`, true],
    [`failed to prune fields: ${undecodable}`, true],
    [`${converting}: conversion webhook for apps/v1, Kind=Deployment failed`, false],
    ["failed to create typed live object: .spec.old: field not declared in schema", false],
  ])("a 500 that says %s holds up the hook: %s", async ([message, holds]) => {
    const { reason: _, ...status } = failure("InternalError", message);
    const refusing = (client: KubeClient): KubeClient => ({
      ...client,
      as: (user) => refusing(client.as(user)),
      apply: (object, options) =>
        object.kind === "Deployment" && JSON.stringify(object).includes("web:2")
          ? Promise.reject(new ApiStatusError(status))
          : client.apply(object, options),
    });
    await platform().restart(refusing(platform().tap.client));
    onTestFinished(() => platform().restart());
    const scene = await listedScene(platform());
    if (!holds) return migrates(scene, web({ image: "web:2" }));
    const { kind } = scene;
    await kind.ready(listing(migration, web()));
    await kind.reach(await kind.order(listing(migration, web({ image: "web:2" }))), refused, "hook waits");
    expect(await kind.names(kinds.job)).toEqual([]);
  });

  test("a quota holds up no hook", async () => {
    const scene = await listedScene(platform());
    await limitServices(scene, "0");
    await migrates(scene, web(), service("new"));
  });

  test("a dry run for which the kind lacks the right holds up no hook", async () => {
    const scene = await listedScene(platform(), undefined, (text) =>
      text.replace('"verbs":["create"]', '"verbs":["get"]'),
    );
    await enforceBaseline(scene);
    await migrates(scene, web(privileged));
  });

  test("an admission policy holds up no hook, although it calls the child invalid", async () => {
    const scene = await listedScene(platform());
    const { admin, kind } = scene;
    const name = kind.namespace;
    const resourceRules = [
      { apiGroups: [""], apiVersions: ["v1"], operations: ["*"], resources: ["configmaps"], resourceNames: ["denied"] },
    ];
    const specs = {
      ValidatingAdmissionPolicy: { matchConstraints: { resourceRules }, validations: [{ expression: "false" }] },
      ValidatingAdmissionPolicyBinding: { policyName: name, validationActions: ["Deny"] },
    };
    for (const [type, spec] of Object.entries(specs)) {
      const made = await admin.create({
        apiVersion: "admissionregistration.k8s.io/v1",
        kind: type,
        metadata: { name },
        spec,
      });
      onTestFinished(async () => void (await admin.delete(refOf(made))));
    }
    const denied = settings("denied", { metadata: { name: "denied", namespace: name } });
    await expect
      .poll(() => admin.create(denied, { dryRun: true }).then(String, String), patience)
      .toContain("denied request");
    await migrates(scene, web(), denied);
  });
}

export function repeatedHookCases(platform: () => Platform) {
  test("an install hook that succeeds just before a new attempt would replace it is not repeated", async () => {
    const { kind, resume } = await listedScene(platform());
    const seed = hookOn("pre-install", "waits");
    const job = () => kind.child(kinds.job, "pre-install");
    const finishingFirst = (client: KubeClient): KubeClient => ({
      ...client,
      as: (user) => finishingFirst(client.as(user)),
      async delete(ref, options) {
        if (ref.name === "pre-install") {
          await resume(ref.name);
          await vi.waitUntil(async () => (await job())?.status.completionTime, patience);
        }
        return client.delete(ref, options);
      },
    });
    await platform().restart(finishingFirst(platform().tap.client));
    onTestFinished(() => platform().restart());
    await kind.reach(await kind.order(listing(seed)), "False Waiting", "pre-install hook");
    const first = await job();
    await kind.ready(listing(seed, settings("new")));
    expect((await job())?.metadata.uid).toBe(first?.metadata.uid);
  });

  test("a new API version repeats no hook of an unfinished upgrade", async () => {
    const { kind, ref, resume } = await listedScene(platform());
    await kind.ready();
    await kind.reach(await kind.order(listing(migration, smokeTest)), "False Waiting", "post-upgrade hook");
    const uids = async () => (await kind.list(kinds.job)).map(({ metadata }) => metadata.uid);
    const before = await uids();
    await kind.republish({ version: "v2", formerVersions: ["v1"], format: 3 });
    const owner = async () => (await kind.child(kinds.configMap))?.metadata.ownerReferences?.[0]?.apiVersion;
    await expect.poll(owner, patience).toMatch(/v2$/);
    await resume("post-upgrade");
    await kind.reach(ref, "True Ready");
    expect(await uids()).toEqual(before);
  });
}

export function pruneAfterHookCases(platform: () => Platform) {
  const testing = ({ kind, ref }: Scene) => kind.reach(ref, "False Waiting", "waiting for the post-upgrade hook");
  const undo = ({ kind, admin }: Scene) =>
    // It conflicts with a status that the controller writes meanwhile.
    vi.waitFor(async () => undoRollout((await kind.get(kind.ref)) as Live, admin), patience);

  test.for(["its own", "its parent's"])(
    "an instance is pruned after the hooks of %s new code, and before those of an undo",
    async (whose) => {
      const inner = whose === "its own" ? undefined : (await listedScene(platform())).kind;
      const scene = await listedScene(platform(), inner);
      const { kind, ref, begin, revise, has, resume } = scene;
      const only = (name: string) => (inner ? [nested(inner, smokeTest, settings(name))] : [smokeTest, settings(name)]);
      await begin(...only("old"));
      await revise(...only("new"));
      await testing(scene);
      await platform().restart();
      await scene.admin.delete(kind.at(kinds.configMap, "new"));
      await expect.poll(() => has("new"), patience).toBe(true);
      expect(await has("old")).toBe(true);
      await resume("post-upgrade");
      await kind.reach(ref, "True Ready");
      expect(await has("old")).toBe(false);

      await kind.reach(kind.ref, "True Ready");
      await undo(scene);
      await testing(scene);
      expect(await has("new")).toBe(false);
    },
  );

  test("an undo after a failed hook finds the child that the revision has dropped", async () => {
    const scene = await listedScene(platform());
    const { kind, ref, begin, revise } = scene;
    await begin(settings("old"));
    const before = await kind.child(kinds.configMap, "old");
    await revise(hookOn("post-upgrade", "fails"));
    await kind.reach(ref, refused, "post-upgrade hook has failed");
    await undo(scene);
    await kind.reach(ref, "True Ready");
    expect(await kind.child(kinds.configMap, "old")).toEqual(before);
  });

  test("a fix prunes before its hooks", async () => {
    const scene = await listedScene(platform());
    const { kind, begin, revise } = scene;
    await begin(settings("old"));
    await kind.reach(await revise(hookOn("post-upgrade", "fails"), settings("bad")), "False RolloutStopped, stalled");
    await revise(smokeTest);
    await testing(scene);
    expect(await kind.names(kinds.configMap)).toEqual(["shop"]);
  });

  test("a rollback prunes before its hooks", async () => {
    const scene = await listedScene(platform());
    await scene.begin(smokeTest);
    await scene.kind.reach(await scene.revise(settings("new")), "True Ready");
    await scene.revise(smokeTest);
    await testing(scene);
    expect(await scene.has("new")).toBe(false);
  });

  test("an edit prunes before its hooks", async () => {
    const scene = await listedScene(platform());
    await scene.kind.ready(listing(settings("old")));
    await scene.kind.order(listing(smokeTest));
    await testing(scene);
    expect(await scene.has("old")).toBe(false);
  });

  test("a child whose successor needs its quota goes before the hooks, and before a dependent that waits for them", async () => {
    const scene = await listedScene(platform());
    await scene.begin(service("first"), settings("old", { after: ["first"] }));
    await limitServices(scene, "1");
    await scene.revise(smokeTest, service("second"));
    await testing(scene);
    expect([await scene.kind.names(kinds.service), await scene.has("old")]).toEqual([["second"], true]);
  });

  test("a child whose successor needs its claim goes before the hooks", async () => {
    const scene = await listedScene(platform());
    const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
    const claim = { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "data" }, spec };
    const pod = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] };
    const server = (name: string) =>
      web({ volumeMounts: [{ name: "data", mountPath: "/data" }] }, { name, app: name, pod });
    await scene.begin(claim, server("first"));
    await scene.revise(smokeTest, claim, server("second"));
    await testing(scene);
    expect(await scene.kind.names(kinds.deployment)).toEqual(["second"]);
  });
}

export function pruneOrderCases(platform: () => Platform) {
  const held = (name: string, after: string[]) =>
    settings(name, { metadata: { name, finalizers: ["acme.example/hold"] }, after });

  test.for(["one edit", "two edits", "a revision"])(
    "what is dropped by %s goes in the order of its dependencies",
    async (how) => {
      const { admin, kind, begin, revise } = await listedScene(platform());
      const children = [settings("a"), held("b", ["a"]), held("c", ["b"]), settings("unrelated")];
      const untouched = async () =>
        (await kind.list(kinds.configMap)).flatMap(({ metadata: { name = "", deletionTimestamp } }) =>
          deletionTimestamp || /^(shop|kube-)/.test(name) ? [] : name,
        );
      const release = (name: string) =>
        admin.patch(kind.at(kinds.configMap, name), [{ op: "add", path: "/metadata/finalizers", value: [] }]);
      await (how === "a revision" ? begin(...children) : kind.ready(listing(...children)));
      if (how === "two edits") await kind.ready(listing(...children.slice(0, 2)));
      await (how === "a revision" ? kind.reach(await revise(settings("shop-2")), "True Ready") : kind.ready(listing()));
      expect(await untouched()).toEqual(["a", "b"]);
      await platform().restart();
      await release("c");
      await expect.poll(untouched, patience).toEqual(["a"]);
      await release("b");
      await kind.gone(kind.at(kinds.configMap, "a"));
    },
  );

  test.for([
    { after: ["archive"], ends: ["edit"] },
    { after: [], ends: ["edit"] },
    { after: ["archive"], ends: ["deletion"] },
    { after: ["archive"], ends: ["edit", "deletion"] },
  ])("the last dump of a nested instance still finds its sibling: %j", async ({ after, ends }) => {
    const inner = (await listedScene(platform())).kind;
    const { admin, kind, ref, has, resume } = await listedScene(platform(), inner);
    await kind.ready(listing(settings("archive"), { ...nested(inner, hookOn("pre-delete", "waits")), after }));
    if (ends.includes("edit")) await kind.ready(listing());
    if (ends.includes("deletion")) {
      await admin.delete(ref);
      await kind.reach(ref, "False Deleting", "inner");
    }
    await kind.reach(kind.at(inner.kind, "inner"), "False Deleting", "pre-delete hook");
    expect(await has("archive")).toBe(true);
    await resume("pre-delete");
    await kind.gone(kind.at(kinds.configMap, "archive"));
  });

  test("what a dropped workload depends on stays until its pods are gone", async () => {
    const { admin, kind, has } = await listedScene(platform());
    await kind.ready(listing(settings("a"), { ...web(), after: ["a"] }));
    const pod = refOf((await kind.list(kinds.pod))[0] as Live);
    const holdPod = (...value: string[]) => admin.patch(pod, [{ op: "add", path: "/metadata/finalizers", value }]);
    await holdPod("acme.example/hold");
    await kind.ready(listing());
    await expect.poll(async () => (await kind.get(pod))?.metadata.deletionTimestamp, patience).toBeDefined();
    expect(await has("a")).toBe(true);
    await holdPod();
    await kind.gone(kind.at(kinds.configMap, "a"));
  });

  test("a dropped child that stays keeps what it depends on", async () => {
    const { admin, kind, create, has } = await listedScene(platform());
    await kind.ready(listing(settings("a"), settings("used", { after: ["a"] })));
    const user = refOf(
      await create("apps/v1", "Deployment", web({ envFrom: [{ configMapRef: { name: "used" } }] }).spec),
    );
    await expect.poll(() => kind.list(kinds.pod), patience).toHaveLength(1);
    platform().clock.advance(1_000); // the controller shares a list of pods for that long
    await kind.ready(listing());
    expect([await has("a"), await has("used")]).toEqual([true, true]);
    await admin.delete(user);
    await kind.gone(kind.at(kinds.configMap, "a"));
  });
}
