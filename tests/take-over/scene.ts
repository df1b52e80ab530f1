/** A kind on the embedded server, as kro or an operator has left it. `real-controllers.cluster.ts` runs the real ones. */
import type { JsonObject, JsonValue, KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { expect, vi } from "vitest";
import { isReady, type kindCluster } from "../cli/kind-cluster.ts";
import type { Live } from "../kinds/support/live.ts";
import { childrenOf, crdOf, specSchema } from "./old-objects.ts";

export const password = "correct-horse-battery";
const patience = { timeout: 30_000 };
let count = 0;

type Cluster = Pick<Awaited<ReturnType<typeof kindCluster>>, "client" | "folder">;

export async function oldKind({ client, folder }: Cluster, controller: "kro" | "operator", id = ++count) {
  const [kind, namespace] = [`Old${id}`, `old-${id}`];
  const crd = refOf(await client.create(crdOf(kind), { fieldManager: "installer" }));
  await client.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
  await vi.waitUntil(async () => (await client.kinds({ refresh: true })).some((each) => each.kind === kind), patience);
  const groups: Record<string, string> = { Deployment: "apps", Job: "batch", [kind]: "acme.example" };
  const ref = (of: string, name = "") => ({ group: groups[of] ?? "", version: "v1", kind: of, namespace, name });
  const list = async (...kinds: string[]) =>
    (await Promise.all(kinds.map((each) => client.list(ref(each), { namespace })))).flatMap(
      ({ items }) => items as Live[],
    );
  const finalizer = controller === "kro" ? "kro.run/finalizer" : "acme.example/clean-up";
  const manifestOf = (name: string, more: JsonObject = {}) => ({
    apiVersion: "acme.example/v1",
    kind,
    metadata: { name, namespace, ...more },
    spec: { image: "web:1" },
  });
  const order = (name: string, more?: JsonObject) => client.create(manifestOf(name, more));
  const addChild = (
    { apiVersion, kind, metadata: { name = "", uid = "" } }: KubernetesObject,
    child: KubernetesObject,
  ) => {
    const labels = {
      "kro.run/instance-id": uid,
      "kro.run/instance-name": name,
      "kro.run/instance-kind": kind,
      "kro.run/instance-group": "acme.example",
      "applyset.kubernetes.io/part-of": "a",
      "app.kubernetes.io/managed-by": "kro",
    };
    const ownerReferences = [{ apiVersion, kind, name, uid, controller: true }];
    return controller === "kro"
      ? client.apply(
          { ...child, metadata: { ...child.metadata, namespace, labels } },
          { fieldManager: "kro.run/applyset" },
        )
      : client.create(
          { ...child, metadata: { ...child.metadata, namespace, ownerReferences } },
          { fieldManager: "manager" },
        );
  };
  const set = (target: Parameters<typeof client.patch>[0], path: string, value: JsonValue) =>
    client.patch(target, [{ op: "add", path, value }]);
  return {
    ...{ kind, namespace, finalizer, crd, ref, list, order, addChild, set },
    get: (of: string, name: string) => client.get(ref(of, name)) as Promise<Live | undefined>,
    /** Adds an instance that the old controller has installed. */
    async install(name: string, outer?: KubernetesObject) {
      const instance = outer ? await addChild(outer, manifestOf(name)) : await order(name);
      await set(refOf(instance), "/metadata/finalizers", [finalizer]);
      for (const child of childrenOf(name, "web:1", password)) await addChild(instance, child);
      const conditions = ["Ready", "Synced"].map((type) => ({ type, status: "True", observedGeneration: 1 }));
      return set({ ...refOf(instance), subresource: "status" }, "/status", {
        state: "ACTIVE",
        revision: "7",
        conditions,
      });
    },
    /** Writes the kind. `edit` is code that may change `children`. */
    module: (edit = "", members = "") =>
      folder.kind(
        `${namespace}.ts`,
        `kind: "${kind}", ...{ spec: ${JSON.stringify(specSchema)}, creates: ["deployments.apps", "secrets", "persistentvolumeclaims", "jobs.batch"] }, ${members}
        render(chart, { name, spec, secret }) {
          const children = JSON.parse(JSON.stringify(childrenOf(name, spec.image ?? "web:1", secret("db"))));
          ${edit};
          for (const each of children) new ApiObject(chart, each.kind, each);
          const template = { spec: { restartPolicy: "Never", containers: [{ name: "job", image: "job:1" }] } };
          for (const event of ["pre-install", "pre-upgrade"])
            hook(new ApiObject(chart, event, { apiVersion: "batch/v1", kind: "Job", metadata: { name: name + "-" + event }, spec: { template } }), event);
        }`,
        `import { hook, need } from "slipway/kinds"; ${childrenOf}`,
      ),
    allReady: () =>
      expect
        .poll(async () => (await list(kind)).filter((each) => !isReady(each)).map(({ status }) => status), patience)
        .toEqual([]),
  };
}

/** Lets tenants edit, order and delete. Returns the check of what a take-over must have made of that. */
export async function withBusyTenants(old: Awaited<ReturnType<typeof oldKind>>, { client }: Cluster) {
  const { kind, get, list } = old;
  for (const name of ["same", "edited", "deleted"]) await old.install(name);
  await old.set(old.ref(kind, "edited"), "/spec/image", "web:2");
  await client.delete(old.ref(kind, "deleted"));
  await old.order("ordered");
  const resources = [kind, "Deployment", "Secret", "PersistentVolumeClaim"];
  const named = async (name: string) => (await list(...resources)).filter(({ metadata }) => metadata.name === name);
  const contents = async () =>
    (await named("same")).map(({ metadata, spec, data }) => [metadata.uid, spec?.template, data]);
  const before = await contents();
  return async () => {
    await old.allReady();
    expect(await contents()).toEqual(before);
    expect((await get("Deployment", "edited"))?.spec.template.spec.containers[0].image).toBe("web:2");
    expect((await get("Secret", "edited"))?.data.password).toBe(btoa(password));
    expect((await list("Job")).map(({ metadata }) => metadata.name)).toEqual([
      "edited-pre-upgrade",
      "ordered-pre-install",
    ]);
    expect(JSON.stringify(await list(...resources))).not.toMatch(/kro\b|applyset|"manager":"manager"|clean-up|Synced/);
    expect((await client.get(old.crd))?.spec).not.toHaveProperty("names.shortNames");
    await client.delete(old.ref(kind, "same"));
    for (const name of ["deleted", "same"]) {
      const left = async () =>
        (await named(name)).map((each) => [each.kind, each.metadata.deletionTimestamp, each.metadata.ownerReferences]);
      await expect.poll(left, patience).toEqual([["PersistentVolumeClaim", undefined, undefined]]);
    }
  };
}
