import type { JsonObject } from "@slipway/objects";
import { kinds, type Platform, type PublishedKind } from "./platform.ts";

/** A spec or config of `modules/listed.ts`. */
export const listing = (...children: readonly object[]) => ({ children: JSON.stringify(children) });

export const settings = (name: string, more = {}) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name },
  ...more,
});

export function web(container = {}, { name = "web", app = "web", annotations = {}, replicas = 1, pod = {} } = {}) {
  const containers = [{ name: "web", image: "web:1", ...container }];
  const template = { metadata: { labels: { app } }, spec: { containers, ...pod } };
  const spec = { replicas, selector: { matchLabels: { app } }, template };
  return { apiVersion: "apps/v1", kind: "Deployment", metadata: { name, annotations }, spec };
}

/** A Job with the name of its event. One that `waits` is suspended until the test resumes it. */
export function hookOn(event: string, outcome: "passes" | "waits" | "fails" = "passes") {
  const containers = [{ name: "job", image: "job", command: ["sh", "-c", outcome === "fails" ? "exit 1" : "true"] }];
  const spec = {
    suspend: outcome === "waits",
    backoffLimit: 0,
    template: { spec: { restartPolicy: "Never", containers } },
  };
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name: event, annotations: { "helm.sh/hook": event } },
    spec,
  };
}

export function nested({ kind }: PublishedKind, ...children: readonly object[]) {
  return { apiVersion: `${kind.group}/v1`, kind: "App", metadata: { name: "inner" }, spec: listing(...children) };
}

export async function listedScene(platform: Platform, inner?: PublishedKind, edit = (text: string) => text) {
  const { admin } = platform;
  const group = inner?.kind.group ?? "inner.example";
  const kind = await platform.publish("listed", { edit: (text) => edit(text).replaceAll("inner.example", group) });
  const { namespace } = kind;
  const revise = (...children: readonly object[]) => kind.republish({ config: listing(...children) });
  return {
    admin,
    kind,
    ref: kind.at(kind.kind, "shop"),
    revise,
    /** Orders an instance of a revision that has these children. */
    async begin(...children: readonly object[]) {
      await kind.reach(await revise(...children), "True Ready");
      await kind.ready();
    },
    has: async (name: string) => (await kind.names(kinds.configMap)).includes(name),
    resume: (job: string) => admin.patch(kind.at(kinds.job, job), [{ op: "add", path: "/spec/suspend", value: false }]),
    create: (apiVersion: string, type: string, spec: JsonObject) =>
      admin.create({ apiVersion, kind: type, metadata: { namespace, name: "other" }, spec }),
  };
}
