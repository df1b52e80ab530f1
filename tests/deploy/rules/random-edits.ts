import { isEmptyPlan } from "@slipway/deploy";
import { type Compiled, type JsonObject, type KubeClient, type KubernetesObject, memberAt } from "@slipway/objects";
import fc from "fast-check";
import { expect, test } from "vitest";
import { compiled, configMap } from "../deploy-contract.ts";
import { claim, service } from "../vectors.ts";
import { account, annotated, autoscaler, job, mounting, patched, Shop, secret, workload } from "./shop.ts";

const choices = {
  image: fc.constantFrom("web:1", "web:2", "web:latest"),
  replicas: fc.constantFrom(1, 2, "default", "autoscaled"),
  strategy: fc.constantFrom<JsonObject>(
    {},
    { strategy: { type: "Recreate" } },
    { strategy: { rollingUpdate: { maxSurge: 2 } } },
  ),
  updateStrategy: fc.constantFrom<JsonObject>({}, { updateStrategy: { type: "OnDelete" } }),
  account: fc.constantFrom("", "runner", "reader"),
  password: fc.constantFrom("", "plain", "secret"),
  probe: fc.constantFrom<JsonObject>(
    {},
    { readinessProbe: { httpGet: { port: 80 } } },
    { readinessProbe: { tcpSocket: { port: 80 } } },
  ),
  setting: fc.constantFrom("a", "b"),
  migration: fc.constantFrom("", "exit 0", "true"),
  hasClaim: fc.boolean(),
  serviceName: fc.constantFrom("web", "front"),
  serviceType: fc.constantFrom("ClusterIP", "NodePort"),
  port: fc.constantFrom(80, 8080),
};
const application = fc.record(choices);
type Application = typeof application extends fc.Arbitrary<infer Value> ? Value : never;

function render(app: Application): Compiled[] {
  const password =
    app.password === "plain" ? { value: "plain" } : { valueFrom: { secretKeyRef: { name: "db", key: "password" } } };
  const pod = app.account === "" ? {} : { serviceAccountName: app.account };
  const web = workload("web", {
    spec: { ...app.strategy, ...(typeof app.replicas === "number" && { replicas: app.replicas }) },
    pod,
    container: {
      image: `example.invalid/${app.image}`,
      envFrom: [{ configMapRef: { name: "settings" } }],
      ...(app.password !== "" && { env: [{ name: "PASSWORD", ...password }] }),
      ...app.probe,
    },
  });
  const migrations =
    app.migration === ""
      ? []
      : [compiled(annotated(job("migrate", app.migration), { "slipway/replace-on-change": "true" }))];
  const others = [
    configMap("settings", { setting: app.setting }),
    workload("cache", { kind: "StatefulSet", pod, spec: { serviceName: "cache", ...app.updateStrategy } }),
    patched(service(6379), { metadata: { name: "cache" }, spec: { clusterIP: "None", selector: { app: "cache" } } }),
    patched(service(app.port), {
      metadata: { name: app.serviceName },
      spec: { type: app.serviceType, selector: { app: "web" } },
    }),
    ...(app.account === "" ? [] : [account(app.account)]),
    ...(app.password === "secret" ? [secret("db")] : []),
    ...(app.replicas === "autoscaled" ? [autoscaler("web", 1)] : []),
    ...(app.hasClaim ? [claim("1Gi"), workload("db", { pod: mounting("data") })] : []),
  ];
  const restarting = annotated(web, { "slipway/restart-on-config-change": "true" });
  return [{ ...compiled(restarting), dependsOn: migrations }, ...migrations, ...others.map(compiled)];
}

const kinds = [
  ...["ConfigMap", "PersistentVolumeClaim", "Secret", "Service", "ServiceAccount"].map((kind) => ({
    group: "",
    version: "v1",
    kind,
  })),
  ...["Deployment", "StatefulSet"].map((kind) => ({ group: "apps", version: "v1", kind })),
  { group: "autoscaling", version: "v2", kind: "HorizontalPodAutoscaler" },
  { group: "batch", version: "v1", kind: "Job" },
];

/** Fields whose values the cluster hands out. The checksum of the configuration depends on the namespace. */
const allocated = /^(?:clusterIPs?|nodePort|volumeName|creationTimestamp|slipway\/config-checksum|.*controller-uid)$/;

/** @param isScaled whether the replicas of `web` are up to an autoscaler, or were the last time anybody set them */
async function stateOf({ client, namespace }: Shop, isScaled: boolean): Promise<Record<string, unknown>> {
  const lists = await Promise.all(kinds.map((kind) => client.list(kind, { namespace })));
  const objects = lists
    .flatMap(({ items }) => items)
    .filter(({ metadata }) => !["default", "kube-root-ca.crt"].includes(metadata.name ?? ""));
  const contentOf = ({ kind, metadata, spec, data }: KubernetesObject): unknown => {
    if (metadata.name === "slipway-shop") return String(memberAt(data, "objects")).trim().split("\n").length;
    const isIgnored = (name: string): boolean =>
      allocated.test(name) || (isScaled && kind === "Deployment" && name === "replicas");
    return JSON.parse(
      JSON.stringify({ labels: metadata.labels, spec, data }, (name, value) => (isIgnored(name) ? undefined : value)),
    );
  };
  return Object.fromEntries(objects.map((object) => [`${object.kind}/${object.metadata.name}`, contentOf(object)]));
}

export function randomEdits(connect: () => Promise<KubeClient>, runs: number): void {
  test("after each random edit, the cluster equals a fresh install and the next plan is empty", {
    timeout: runs * 120_000,
  }, async () => {
    const open = async (): Promise<Shop> => new Shop(await connect(), "edits").open();
    const options = { waits: false, mayDelete: () => true };
    const edits = fc.array(fc.record(choices, { requiredKeys: [] }), { minLength: 3, maxLength: 4 });
    const property = fc.asyncProperty(application, edits, async (first, later) => {
      const shop = await open();
      let [app, isScaled] = [first, false];
      for (const edit of [{}, ...later]) {
        app = { ...app, ...edit };
        isScaled = app.replicas === "autoscaled" || (isScaled && app.replicas === "default");
        const fresh = await open();
        for (const each of [shop, fresh]) expect((await each.launch(render(app), options)).failures).toEqual([]);
        expect(await stateOf(shop, isScaled)).toEqual(await stateOf(fresh, isScaled));
        expect(isEmptyPlan(await shop.plan(render(app)))).toBe(true);
        expect((await fresh.delete()).failures).toEqual([]);
      }
      expect((await shop.delete()).failures).toEqual([]);
      expect(await stateOf(shop, false)).toEqual({});
    });
    await fc.assert(property, { numRuns: runs, seed: Number(process.env.SLIPWAY_SEED ?? 1), endOnFailure: true });
  });
}
