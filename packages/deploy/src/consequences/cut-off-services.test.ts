import { refOf } from "@slipway/objects/cluster";
import { keyOf } from "@slipway/objects/facts";
import { expect, test } from "vitest";
import { findConsequences } from "./find-consequences.ts";

const usual = {
  label: "web",
  port: "http",
  selector: { app: "web" } as object,
  targetPort: "http" as unknown,
  isNested: false,
};
type Shape = Partial<typeof usual>;
const metadata = { namespace: "a", name: "web", uid: "1" };
const podOf = (labels: object, names: string[], more = {}) => ({
  metadata: { labels, ...more },
  spec: { containers: [{ ports: names.map((name) => ({ name, containerPort: 8080 })) }] },
});

function childrenOf(shape: Shape) {
  const { label, port, selector, targetPort, isNested } = { ...usual, ...shape };
  const type = isNested
    ? { apiVersion: "acme.example/v1", kind: "Server" }
    : { apiVersion: "apps/v1", kind: "StatefulSet" };
  return [
    { apiVersion: "v1", kind: "Service", metadata, spec: { selector, ports: [{ port: 80, targetPort }] } },
    { ...type, metadata, spec: { template: podOf({ app: label }, [port]) } },
  ] as never[];
}

const items = [
  podOf({ app: "web", role: "leader" }, ["http", "sidecar"], { namespace: "a", ownerReferences: [{ uid: "1" }] }),
  podOf({ app: "operated" }, ["http"], { namespace: "a" }),
].map((pod) => ({ apiVersion: "v1", kind: "Pod", ...pod }));

test.for<[Shape, Shape, string]>([
  [{}, { targetPort: "htp" }, "rejected"],
  [{}, { port: "web" }, "rejected"],
  [{}, { selector: { app: "wbe" } }, "rejected"],
  [{}, { label: "other" }, "rejected"],
  [{ selector: { app: "operated" } }, { selector: { app: "gone" } }, "rejected"],
  [{}, { targetPort: 9090 }, "warned"],
  [{}, { isNested: true }, "warned"],
  [{}, { port: "web", targetPort: "web", label: "new", selector: { app: "new" } }, "warned"],
  [{}, { selector: { app: "web", role: "leader" }, targetPort: "sidecar" }, ""],
  [{}, { selector: { app: "operated" } }, ""],
  [{}, { selector: {} }, ""],
  [{ selector: { app: "none" } }, { selector: { app: "still none" } }, ""],
  [{ targetPort: "htp" }, { targetPort: "htp" }, ""],
])("from %j to %j: %s", async ([before, after, expected]) => {
  const wanted = childrenOf(after);
  const changes = wanted.map((body) => ({ action: "change", target: { body, key: keyOf(body), ref: refOf(body) } }));
  const comparison = { before: childrenOf(before), after: wanted, changes: changes as never, manager: "test" };
  const { consequences } = await findConsequences(comparison, async () => items as never);
  expect(consequences.map(({ reason }) => (reason === "ServiceCutOff" ? "rejected" : "warned")).join()).toBe(expected);
});
