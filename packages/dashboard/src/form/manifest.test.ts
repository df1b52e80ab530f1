import { expect, test } from "vitest";
import { manifestOf } from "./manifest.ts";

const schema = { type: "object", properties: { image: { type: "string" }, replicas: { type: "integer", default: 2 } } };
const kind = { group: "acme.example", version: "v1", kind: "Site", isClusterScoped: false, schema };
const draft = { name: "shop", spec: { image: "shop:1", replicas: 2 }, saved: undefined };

test("a new instance leaves out its defaults, and has a namespace unless its kind is cluster-scoped", () => {
  expect(manifestOf(kind, "sales", draft)).toEqual({
    apiVersion: "acme.example/v1",
    kind: "Site",
    metadata: { name: "shop", namespace: "sales" },
    spec: { image: "shop:1" },
  });
  expect(manifestOf({ ...kind, isClusterScoped: true }, "sales", draft).metadata).toEqual({ name: "shop" });
});

test("a saved instance has all fields, its labels and its protection, but neither records nor requests", () => {
  const labels = { team: "web", "slipway/protected": "true" };
  const metadata = {
    uid: "1",
    labels: { ...labels, "kustomize.toolkit.fluxcd.io/name": "apps" },
    annotations: { note: "ours", "slipway/run-backup": "1", "kubectl.kubernetes.io/last-applied-configuration": "{}" },
  };
  const saved = { uid: "1", resourceVersion: "7", metadata, spec: {}, storedSpec: {} };
  const manifest = manifestOf(kind, "sales", { ...draft, saved });
  expect(manifest.metadata).toEqual({ name: "shop", namespace: "sales", labels, annotations: { note: "ours" } });
  expect(manifest.spec).toEqual(draft.spec);
});
