/** A test cluster with the kind Thing, whose children belong to an operator that the test plays. */
import { buildKind } from "@slipway/kinds/build";
import { publishKind } from "@slipway/kinds/publish";
import {
  conditionOf,
  isJsonObject,
  type JsonObject,
  type KubernetesObject,
  type ObjectRef,
  objectAt,
  textAt,
} from "@slipway/objects";
import { startTestCluster } from "../../../packages/cli/src/testing.ts";
import { kindFolder } from "../../support/kind-folder.ts";

export const folder = kindFolder();
const place = { namespace: "default" };
const open = { type: "object", "x-kubernetes-preserve-unknown-fields": true };

export const storeCrd = {
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: "stores.operator.example" },
  spec: {
    group: "operator.example",
    scope: "Namespaced",
    names: { kind: "Store", plural: "stores" },
    versions: [
      {
        name: "v1",
        served: true,
        storage: true,
        subresources: { status: {} },
        schema: { openAPIV3Schema: { type: "object", properties: { spec: open, status: open } } },
      },
    ],
  },
};

/** A module whose `render` has `body`, in which `store(name)`, `settings(name)` and `inner(name, spec)` add children. */
export function moduleOf(body: string, members = ""): string {
  return folder.numberedKind(
    "thing",
    `spec: ${JSON.stringify(open)}, creates: ["stores.operator.example", "configmaps"], rollout: { pruneLimit: 1 }, ${members}
    render(chart, context) {
      const { name, spec, observed, lookup } = context;
      const add = (apiVersion, kind) => (name, more) => new ApiObject(chart, kind + name, { apiVersion, kind, metadata: { name }, ...more });
      const [store, settings, inner] = [add("operator.example/v1", "Store"), add("v1", "ConfigMap"), add("acme.example/v1", "Inner")];
      ${body}
    }`,
    'import { need, readyWhen } from "slipway/kinds";',
  );
}

export const refs = {
  thing: { group: "acme.example", version: "v1", kind: "Thing", ...place, name: "shop" },
  definition: {
    group: "kinds.slipway",
    version: "v1alpha1",
    kind: "KindDefinition",
    namespace: "",
    name: "things.acme.example",
  },
  store: (name: string) => ({ group: "operator.example", version: "v1", kind: "Store", ...place, name }),
  settings: (name: string) => ({ group: "", version: "v1", kind: "ConfigMap", ...place, name }),
};

export const messageOf = (object: KubernetesObject) => textAt(conditionOf(object, "Ready"), "message");
const isCurrent = (object: KubernetesObject) =>
  conditionOf(object, "Ready")?.observedGeneration === object.metadata.generation;
export const isReady = (object: KubernetesObject) =>
  isCurrent(object) && conditionOf(object, "Ready")?.status === "True";

export async function startWith(modules: string[], spec = {}) {
  const cluster = await startTestCluster({ definitions: [storeCrd, ...modules] });
  const { client } = cluster;
  await client.create({ apiVersion: "acme.example/v1", kind: "Thing", metadata: { ...place, name: "shop" }, spec });
  const edit = async (ref: ObjectRef, change: JsonObject) => {
    const live = await client.get(ref);
    const operations = Object.entries(change).map(([name, part]) => ({
      op: "add" as const,
      path: `/${name}`,
      value: isJsonObject(part) ? { ...objectAt(live, name), ...part } : (part ?? null),
    }));
    return client.patch(ref, operations);
  };
  return {
    ...cluster,
    /** Resolves to the definition once its rollout has ended. */
    async publish(module: string) {
      await publishKind(await buildKind(module), client);
      return cluster.reach(
        refs.definition,
        (each) => isReady(each) || (isCurrent(each) && conditionOf(each, "Stalled")?.status === "True"),
      );
    },
    edit,
    report: (name: string, status: JsonObject) =>
      client.apply(
        { apiVersion: "operator.example/v1", kind: "Store", metadata: { ...place, name }, status },
        { fieldManager: "operator", subresource: "status" },
      ),
    says: (text: string) => cluster.reach(refs.thing, (each) => isCurrent(each) && messageOf(each).includes(text)),
    /** Creates an object that `owner` owns. */
    own({ apiVersion, kind, metadata: { name = "", uid = "" } }: KubernetesObject, object: KubernetesObject) {
      const metadata = { ...place, ...object.metadata, ownerReferences: [{ apiVersion, kind, name, uid }] };
      return client.create({ ...object, metadata });
    },
  };
}
