/** What a release is given to store. */
import type { HttpsClient } from "../../support/control-plane-process.ts";
import { collectionOf, discover, send } from "./server.ts";

const open = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
const chartRef = { kind: "ExternalArtifact", name: "greeting", namespace: "cozy-system" };
const selector = { app: "web" };
const template = { metadata: { labels: selector }, spec: { containers: [{ name: "web", image: "web:1" }] } };
const odd = {
  text: "ü 日本 😀 \u2028 \u0000 \"'\n",
  big: "int:9007199254740993",
  half: 0.5,
  list: [1, "1", false, {}],
  long: "x".repeat(100_000),
};

export const bodies: Readonly<Record<string, object>> = {
  Secret: { data: { binary: "AP8A/w==" }, stringData: { password: "pässword" } },
  ConfigMap: { data: { text: odd.text }, binaryData: { binary: "AP8A/w==" } },
  ServiceAccount: {},
  Service: { spec: { selector, ports: [{ port: 80 }] } },
  Deployment: { spec: { replicas: 2, selector: { matchLabels: selector }, template } },
  Role: { rules: [{ apiGroups: [""], resources: ["pods"], verbs: ["get"] }] },
  PersistentVolumeClaim: { spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } } },
  HelmRelease: { spec: { interval: "5m", chartRef, values: odd } },
  WorkloadMonitor: { spec: { selector } },
  Widget: { spec: odd },
  Gadget: { spec: odd },
  Postgres: { spec: { replicas: 3, users: { app: { password: "pässword" } } } },
};

export const widgets = "/apis/example.com/v1/namespaces/tenant-root/widgets";
export const definitions = "/apis/cozystack.io/v1alpha1/applicationdefinitions";

export function customDefinition(kind: string, scope: string, names: readonly string[]): object {
  const plural = `${kind.toLowerCase()}s`;
  const schema = { openAPIV3Schema: { type: "object", properties: { spec: open, status: open } } };
  const common = { served: true, schema, subresources: { status: {} } };
  const versions = names.map((name, index) => ({ ...common, name, storage: index === 0 }));
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.example.com` },
    spec: { group: "example.com", scope, names: { kind, plural }, versions },
  };
}

export function applicationDefinition(kind: string, plural: string) {
  const singular = kind.toLowerCase();
  const application = { kind, plural, singular, openAPISchema: JSON.stringify(open) };
  const spec = { application, release: { prefix: `${singular}-`, chartRef } };
  return { apiVersion: "cozystack.io/v1alpha1", kind: "ApplicationDefinition", metadata: { name: singular }, spec };
}

export function widget(name: string, metadata: object = {}) {
  return { apiVersion: "example.com/v1", kind: "Widget", metadata: { name, ...metadata }, spec: { size: 1 } };
}

export function ownedBy(name: string, uid: string): object {
  return { ownerReferences: [{ apiVersion: "example.com/v1", kind: "Widget", name, uid }] };
}

/** Creates objects of many kinds, and leaves some deletions half done. Resolves to the paths of the objects. */
export async function fill(client: HttpsClient): Promise<string[]> {
  const created: string[] = [];
  async function create(path: string, object: { metadata: { name: string }; apiVersion: string; kind: string }) {
    const metadata = { labels: { team: "blue" }, annotations: { note: "ü\n" }, ...object.metadata };
    const stored = await send(client, "POST", path, { ...object, metadata });
    created.push(`${path}/${metadata.name}`);
    return stored;
  }
  await create(definitions, applicationDefinition("Greeting", "greetings"));
  await send(client, "PATCH", `${definitions}/redis`, { spec: { dashboard: { description: "edited by hand" } } });
  for (const name of ["shop", "leaving"])
    await create("/api/v1/namespaces", { apiVersion: "v1", kind: "Namespace", metadata: { name } });
  for (const resource of await discover(client)) {
    const { apiVersion, kind, name } = resource;
    if (name.includes("/") || !(apiVersion.startsWith("apps.cozystack.io/") || kind in bodies)) continue;
    const object = { apiVersion, kind, metadata: { name: `kept${created.length}` }, ...(bodies[kind] ?? { spec: {} }) };
    await create(collectionOf(resource, "tenant-root"), object);
  }
  const owner = await create(widgets, widget("owner"));
  await create(widgets, widget("child", ownedBy("owner", owner.metadata.uid)));
  for (const path of [widgets, widgets.replace("tenant-root", "leaving")])
    await create(path, widget("held", { finalizers: ["example.com/hold"] }));
  await send(client, "POST", widgets, widget("deleted"));
  await send(client, "PATCH", `${widgets}/owner/status`, { status: { phase: "Set by a user" } });
  for (const path of [`${widgets}/deleted`, `${widgets}/held`, "/api/v1/namespaces/leaving"])
    await send(client, "DELETE", path);
  return created;
}
