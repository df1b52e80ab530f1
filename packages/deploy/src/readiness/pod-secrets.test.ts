import { expect, test } from "vitest";
import { readSecretValues } from "./pod-secrets.ts";

const secret = (host: string, metadata = {}) => ({
  apiVersion: "v1",
  kind: "Secret",
  metadata: { name: "db", namespace: "shop", ...metadata },
  stringData: { host },
});
const ofKind = {
  labels: { "slipway/instance": "1" },
  ownerReferences: [{ apiVersion: "acme.example/v1", kind: "Site", controller: true }],
};
const pod = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "web", namespace: "shop" },
  spec: { containers: [{ envFrom: [{ secretRef: { name: "db" } }] }] },
};

test.for<[string, object, object, string]>([
  ["a kind has made it up", ofKind, {}, "db.internal"],
  ["the Secret is not a kind's", {}, {}, "***"],
  ["the kind can have looked it up", ofKind, { fixedReads: [{ resource: "secrets", namespace: "platform" }] }, "***"],
  [
    "the user may not read what the kind reads",
    ofKind,
    { fixedReads: [{ resource: "secrets", namespace: "closed" }] },
    "***",
  ],
  ["the kind reads all Secrets of the cluster", ofKind, { scope: "Cluster", reads: ["secrets"] }, "***"],
])("a host in a pod's log, if %s", async ([, metadata, rights, shown]) => {
  const reader = {
    get: async () => secret("db.internal", metadata),
    async list({ kind }: { kind: string }, { namespace }: { namespace?: string }) {
      if (kind === "KindDefinition") return { items: [{ spec: { group: "acme.example", kind: "Site", ...rights } }] };
      if (namespace === "closed") throw new Error("forbidden");
      return { items: namespace === "platform" ? [secret("db.internal")] : [] };
    },
  };
  expect((await readSecretValues(pod, reader as never, {})).mask("no route to db.internal")).toBe(
    `no route to ${shown}`,
  );
});
