import type { JsonObject, KubernetesObject } from "@slipway/objects";
import { expect } from "vitest";
import { configMap } from "../deploy-contract.ts";
import { claim, service } from "../vectors.ts";
import { account, autoscaler, patched, type Shop, type ShopTest, secret, workload } from "./shop.ts";

const web = workload("web");
const pod = ["spec", "template", "spec"];
const plain = workload("web", { container: { env: [{ name: "PASSWORD", value: "plain" }] } });
const env = [{ name: "PASSWORD", valueFrom: { secretKeyRef: { name: "db", key: "password" } } }];
const fromSecret = [secret("db"), workload("web", { container: { env } })];
const scale = (shop: Shop, value: number) =>
  shop.client.patch(
    { ...shop.ref("apps/v1", "Deployment", "web"), subresource: "scale" },
    [{ op: "add", path: "/spec/replicas", value }],
    { fieldManager: "kubectl" },
  );

/** Applies `input` in place, and checks that the next plan is empty. */
async function converge(shop: Shop, input: readonly JsonObject[], options = {}): Promise<void> {
  const { plan, failures } = await shop.apply(input, options);
  expect([failures, plan.filter((line) => line.startsWith("recreate"))]).toEqual([[], []]);
  expect((await shop.apply(input)).plan).toEqual([]);
}

export function convergence(test: ShopTest): void {
  test.for(["serviceAccountName", "serviceAccount"])(
    "a dropped %s does not come back through its alias",
    async (field, { shop }) => {
      await shop.apply([account("runner"), workload("web", { pod: { [field]: "runner" } })]);
      await converge(shop, [web]);
      expect(JSON.stringify(await shop.read(web, ...pod))).not.toContain("runner");
    },
  );

  test("the pull policy follows the image", async ({ shop }) => {
    await shop.apply([web]);
    await converge(shop, [workload("web", { container: { image: "example.invalid/web:latest" } })]);
    expect(await shop.read(web, ...pod, "containers")).toMatchObject([{ imagePullPolicy: "Always" }]);
  });

  test("replicas that were scaled by hand are set back", async ({ shop }) => {
    await shop.apply([workload("web", { spec: { replicas: 2 } })]);
    await scale(shop, 1);
    await converge(shop, [workload("web", { spec: { replicas: 3 } })]);
    expect(await shop.read(web, "spec", "replicas")).toBe(3);
  });

  test("switching an autoscaler on keeps the replicas, and switching it off sets them", async ({ shop }) => {
    await shop.apply([workload("web", { spec: { replicas: 4 } })]);
    const generation = await shop.read(web, "metadata", "generation");
    await converge(shop, [web, autoscaler("web", 4)]);
    expect(await shop.read(web)).toMatchObject({ metadata: { generation }, spec: { replicas: 4 } });
    await scale(shop, 6);
    await converge(shop, [workload("web", { spec: { replicas: 2 } })]);
    expect(await shop.read(web, "spec", "replicas")).toBe(2);
  });

  test.for([
    ["Deployment", "strategy", "Recreate"],
    ["StatefulSet", "updateStrategy", "OnDelete"],
  ] as const)("the defaults of a %s's old strategy give way", async ([kind, field, type], { shop }) => {
    await shop.apply([workload("web", { kind })]);
    const next = workload("web", { kind, spec: { [field]: { type } } });
    await converge(shop, [next]);
    expect(await shop.read(next, "spec", field)).toEqual({ type });
  });

  test("value becomes valueFrom in the run that adopts from kubectl", async ({ shop }) => {
    const annotations = { "kubectl.kubernetes.io/last-applied-configuration": "{}" };
    await shop.create(patched(plain, { metadata: { annotations } }), "kubectl-client-side-apply");
    await converge(shop, fromSecret);
    expect(await shop.read(web, ...pod, "containers")).toEqual([expect.objectContaining({ env })]);
  });

  test.for([{}, { takesFrom: ["kubectl-set"] }])(
    "value becomes valueFrom after an edit by hand, with %j",
    async (options, { shop }) => {
      await shop.apply([web]);
      const edit = [
        { op: "add", path: "/spec/template/spec/containers/0/env", value: [{ name: "PASSWORD", value: "plain" }] },
      ] as const;
      await shop.client.patch(shop.ref("apps/v1", "Deployment", "web"), edit, { fieldManager: "kubectl-set" });
      await converge(shop, fromSecret, options);
      expect(await shop.read(web, ...pod, "containers")).toEqual([expect.objectContaining({ env })]);
    },
  );

  test("only the leftover that is in the way is removed", async ({ shop }) => {
    await shop.apply([web]);
    const value = { tcpSocket: { port: 80 }, periodSeconds: 7 };
    const edit = [{ op: "add", path: "/spec/template/spec/containers/0/livenessProbe", value }] as const;
    await shop.client.patch(shop.ref("apps/v1", "Deployment", "web"), edit, { fieldManager: "kubectl-edit" });
    await converge(shop, [workload("web", { container: { livenessProbe: { httpGet: { port: 80 } } } })]);
    expect(await shop.read(web, ...pod, "containers")).toMatchObject([
      { livenessProbe: { httpGet: { port: 80 }, periodSeconds: 7 } },
    ]);
  });

  test("a port that somebody once edited can be replaced", async ({ shop }) => {
    await shop.apply([service(80)]);
    await shop.client.patch(
      shop.ref("v1", "Service", "web"),
      [{ op: "add", path: "/spec/ports/0/targetPort", value: 81 }],
      { fieldManager: "kubectl-edit" },
    );
    await converge(shop, [service(8080)]);
    expect(await shop.read(service(80), "spec", "ports")).toMatchObject([{ port: 8080 }]);
  });

  test("a requested recreation gets past a policy against updates, and is refused for a claim", async ({ shop }) => {
    const admission = { apiVersion: "admissionregistration.k8s.io/v1", metadata: { name: shop.namespace } };
    const resourceRules = [{ apiGroups: [""], apiVersions: ["*"], operations: ["UPDATE"], resources: ["configmaps"] }];
    const validations = [
      { expression: "object.metadata.name != 'disk' || object.data == oldObject.data", message: "zone is fixed" },
    ];
    const matchResources = { namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": shop.namespace } } };
    const policies: KubernetesObject[] = [
      { ...admission, kind: "ValidatingAdmissionPolicy", spec: { matchConstraints: { resourceRules }, validations } },
      {
        ...admission,
        kind: "ValidatingAdmissionPolicyBinding",
        spec: { policyName: shop.namespace, validationActions: ["Deny"], matchResources },
      },
    ];
    for (const policy of policies) await shop.client.create(policy);
    await shop.apply([configMap("disk", { zone: "a" }), claim("1Gi")]);
    const next = [configMap("disk", { zone: "b" }), claim("1Gi")];
    await expect
      .poll(async () => JSON.stringify((await shop.plan(next)).stages), { timeout: 30_000 })
      .toContain("zone is fixed");
    expect((await shop.apply(next, { recreates: () => true })).failures).toEqual([
      expect.stringContaining("it cannot be recreated: deleting a PersistentVolumeClaim"),
    ]);
    expect((await shop.apply(next, { recreates: ({ name }) => name === "disk" })).failures).toEqual([]);
    expect(await shop.read(configMap("disk"), "data")).toEqual({ zone: "b" });
  });

  test("nothing is deleted for a successor that the server refuses", async ({ shop }) => {
    await shop.apply([service(80)]);
    expect((await shop.apply([service(80_000)], { recreates: () => true })).failures.join()).toContain(
      "it cannot be recreated: spec.ports[0]",
    );
    expect(shop.writes).toEqual([]);
  });
}
