import { ApiStatusError, type JsonObject, type KubeClient, type KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { describe, expect, onTestFinished, test } from "vitest";
import { kinds, type Platform, type PublishedKind, patience } from "../support/platform.ts";

const { configMap, deployment, secret, service } = kinds;
const noPods = { hasPods: false };
const refusal = (code: number, reason: string, message: string) =>
  new ApiStatusError({ kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", code, reason, message });

/** What tenants and passing faults do to an instance, and to a rollout. */
export function tenantCases(open: () => Platform): void {
  const create = (app: PublishedKind, apiVersion: string, kind: string, name: string, rest: JsonObject, labels = {}) =>
    open().admin.create({ apiVersion, kind, metadata: { name, namespace: app.namespace, labels }, ...rest });

  async function limit(app: PublishedKind, hard: Record<string, string>): Promise<void> {
    const quota = refOf(await create(app, "v1", "ResourceQuota", "limit", { spec: { hard } }));
    await expect.poll(async () => (await app.get(quota))?.status?.used, patience).toBeDefined();
  }

  /** Restarts the controller with a client whose writes pass through `meet`. */
  async function intercept(meet: (target: { kind: string; name: string; isDryRun: boolean }) => void): Promise<void> {
    const wrap = (client: KubeClient): KubeClient => ({
      ...client,
      as: (user) => wrap(client.as(user)),
      async apply(object: KubernetesObject, options) {
        meet({ kind: object.kind, name: object.metadata.name ?? "", isDryRun: options.dryRun === true });
        return client.apply(object, options);
      },
      async delete(ref, options) {
        meet({ ...ref, isDryRun: false });
        return client.delete(ref, options);
      },
      async patch(ref, operations, options) {
        meet({ ...ref, isDryRun: false });
        return client.patch(ref, operations, options);
      },
    });
    await open().restart(wrap(await open().site.asController()));
    onTestFinished(() => open().restart());
  }

  describe("with tenants and faults", () => {
    test("a refused child does not stop the repair of another", async () => {
      const app = await open().publish();
      await app.ready({ public: true });
      await app.reach(await app.order({ public: true, replicas: -1 }), "False ApplyFailed, stalled", "replicas");
      const { uid } = (await app.child(service))?.metadata ?? {};
      await open().admin.delete(app.at(service, "shop"));
      await expect.poll(async () => (await app.child(service))?.metadata.uid ?? uid, patience).not.toBe(uid);
    });

    test("a swap fits a full quota, and never stalls", async () => {
      const app = await open().publish();
      await app.ready({ ...noPods, settingsName: "old" });
      await expect.poll(() => app.child(configMap, "kube-root-ca.crt"), patience).toBeDefined();
      await limit(app, { "count/configmaps": "2" });
      await app.ready({ ...noPods, settingsName: "new" });
      expect(await app.names(configMap)).toEqual(["new"]);
      expect((await app.list(kinds.event)).filter(({ reason }) => reason === "ApplyFailed")).toEqual([]);
    });

    test("a revision whose new child a quota forbids is rejected", async () => {
      const app = await open().publish();
      await app.reach(await app.republish({ config: { hasNoService: true } }), "True Ready");
      await app.ready({ public: true });
      await limit(app, { services: "0" });
      await app.republish({ config: { hasNoService: false } });
      await app.reach(app.ref, "False RevisionRejected, stalled", "exceeded quota");
    });

    test("replicas return to the kind when a tenant's autoscaler goes", async () => {
      const { admin } = open();
      const app = await open().publish();
      await app.ready({ replicas: 1 });
      const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "shop" };
      const spec = { scaleTargetRef, minReplicas: 2, maxReplicas: 2 };
      const autoscaler = await create(app, "autoscaling/v2", "HorizontalPodAutoscaler", "shop", { spec });
      const scale = { ...app.at(deployment, "shop"), subresource: "scale" };
      const how = { fieldManager: "kube-controller-manager" };
      await admin.patch(scale, [{ op: "replace", path: "/spec/replicas", value: 2 }], how);
      await app.ready({ replicas: 1, note: "scaled" });
      expect((await app.child(deployment))?.spec.replicas).toBe(2);
      await admin.delete(refOf(autoscaler));
      await expect.poll(async () => (await app.child(deployment))?.spec.replicas, patience).toBe(1);
    });

    test("an annotation on a live child does not exempt it, and a mark to keep it is named", async () => {
      const app = await open().publish();
      const shop = refOf(await app.ready(noPods));
      const value = { "kustomize.toolkit.fluxcd.io/ssa": "IfNotPresent", "helm.sh/resource-policy": "keep" };
      await open().admin.patch(app.at(configMap, "shop"), [
        { op: "add", path: "/metadata/annotations", value },
        { op: "add", path: "/data/size", value: "mine" },
      ]);
      await app.reach(shop, "True Ready", /Marked to be kept: ConfigMap\/.*shop/);
      await expect.poll(async () => (await app.child(configMap))?.data.size, patience).toBe("small");
    });

    test("what admission has changed is no conflict, even if another manager holds that value", async ({ skip }) => {
      const served = await open().admin.kinds();
      skip(!served.some(({ kind }) => kind === "MutatingAdmissionPolicy"), "it needs Kubernetes 1.36");
      const { admin } = open();
      const app = await open().publish();
      const [apiVersion, metadata] = ["admissionregistration.k8s.io/v1", { name: app.namespace }];
      const spec = {
        failurePolicy: "Fail",
        reinvocationPolicy: "Never",
        matchConstraints: {
          namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": app.namespace } },
          resourceRules: [
            {
              apiGroups: [""],
              apiVersions: ["v1"],
              operations: ["CREATE", "UPDATE"],
              resources: ["configmaps"],
              resourceNames: ["shop"],
            },
          ],
        },
        mutations: [
          {
            patchType: "JSONPatch",
            jsonPatch: { expression: '[JSONPatch{op: "add", path: "/data/size", value: "tiny"}]' },
          },
        ],
      };
      await admin.create({ apiVersion, kind: "MutatingAdmissionPolicy", metadata, spec });
      await admin.create({
        apiVersion,
        kind: "MutatingAdmissionPolicyBinding",
        metadata,
        spec: { policyName: app.namespace },
      });
      const place = { name: "shop", namespace: app.namespace };
      const probe = { apiVersion: "v1", kind: "ConfigMap", metadata: place, data: { size: "" } };
      // A server takes a moment to load a policy.
      await expect
        .poll(async () => (await admin.create(probe, { dryRun: true })).data, patience)
        .toEqual({ size: "tiny" });
      const shop = refOf(await app.ready(noPods));
      const managers = async () =>
        (await app.child(configMap))?.metadata.managedFields as { manager: string; fieldsV1: object }[];
      const holders = async () =>
        (await managers())
          .filter(({ fieldsV1 }) => JSON.stringify(fieldsV1).includes("f:size"))
          .map(({ manager }) => manager);
      for (let round = 0; round < 7; round++) {
        const data = { size: "other", round: `${round}` };
        await admin.apply(
          { apiVersion: "v1", kind: "ConfigMap", metadata: place, data },
          { fieldManager: "other", force: true },
        );
        await expect.poll(holders, patience).toEqual([expect.stringMatching(/^slipway:/)]);
      }
      await app.reach(shop, "True Ready");
      expect((await app.child(configMap))?.data.size).toBe("tiny");
    });

    test("a deletion that is refused says why", async () => {
      const app = await open().publish();
      const shop = refOf(await app.ready({ migration: "true" }, "held"));
      let isRefused = true;
      await intercept(({ kind, name }) => {
        if (isRefused && kind === "Deployment" && name === "held") throw refusal(403, "Forbidden", "a policy says no");
      });
      await open().admin.delete(shop);
      await app.reach(shop, "False Deleting", "a policy says no");
      isRefused = false;
      await app.gone(shop);
    });

    test("a Secret with copied labels does not make a status confidential", async () => {
      const app = await open().publish();
      const { address } = (await app.ready({ public: true })).status;
      const { labels } = (await app.child(service))?.metadata ?? {};
      await create(app, "v1", "Secret", "copy", { stringData: { password: address } }, labels);
      await app.ready({ public: true, note: "first" });
      expect((await app.ready({ public: true, note: "second" })).status.address).toBe(address);
      expect(await app.names(secret)).toEqual(["copy"]);
    });

    test.for([
      refusal(500, "InternalError", 'failed calling webhook "policy.example"'),
      refusal(504, "Timeout", "request did not complete"),
      refusal(403, "Forbidden", 'configmaps is forbidden: User "kind" cannot patch resource "configmaps"'),
    ])("a brief $status.code neither rejects a revision nor stops its wave", async (error) => {
      const app = await open().publish();
      await app.ready(noPods, "brief");
      const left = { dryRuns: 2, writes: 2 };
      await intercept(({ kind, name, isDryRun }) => {
        if (kind === "ConfigMap" && name === "brief" && left[isDryRun ? "dryRuns" : "writes"]-- > 0) throw error;
      });
      await app.reach(await app.republish({ config: { release: "2" } }), "True Ready");
      expect((await app.child(configMap, "brief"))?.data.release).toBe("2");
      expect((await app.list(kinds.event)).filter(({ type }) => type === "Warning")).toEqual([]);
    });

    test("an unexpected error is one instance's status, and a wave does not wait for ever", async () => {
      const app = await open().publish();
      await intercept(({ kind, name }) => {
        if (name === "mute" || (name === "odd" && kind === "ConfigMap")) throw new TypeError("unexpected");
      });
      await app.ready(noPods);
      await app.reach(await app.order(noPods, "odd"), "False ApplyFailed, stalled", "unexpected");
      await app.order(noPods, "mute");
      const changed = await app.republish({ config: { release: "2" } });
      const { status } = await app.reach(changed, "False RollingOut", /waiting for .*mute/);
      // The deadline must not pass before the rest of the wave has had its turn.
      await expect
        .poll(async () => (await app.child(app.kind, "odd"))?.status.revision, patience)
        .toBe(status.revision);
      open().clock.advance(125_000);
      expect((await app.reach(app.ref, "True Ready")).status.rollout.skipped).toEqual([`${app.namespace}/mute`]);
      expect((await app.child(configMap))?.data.release).toBe("2");
      open().logged.length = 0;
    });
  });
}
