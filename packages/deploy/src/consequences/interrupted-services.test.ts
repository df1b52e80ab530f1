import { diffObjects, type JsonObject, type KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { keyOf } from "@slipway/objects/facts";
import { expect, test } from "vitest";
import type { Change } from "../model/change.ts";
import { createTarget } from "../model/target.ts";
import { findInterruptedServices } from "./interrupted-services.ts";
import { describeConsequence } from "./wording.ts";

const usual = {
  kind: "Deployment",
  name: "web",
  image: "web:1",
  spec: {} as JsonObject,
  labels: { app: "web" } as JsonObject,
  ports: [{ name: "http", containerPort: 8080 }],
  targets: ["http"] as (string | number)[],
  hasTwin: false,
  replaces: "",
  serviceWaits: false,
  goesFirst: false,
};
type Shape = Partial<typeof usual>;

function objectsOf(shape: Shape): [service: KubernetesObject, workload: KubernetesObject, ...KubernetesObject[]] {
  const { kind, name, image, spec, labels, ports, targets, hasTwin } = { ...usual, ...shape };
  const workload = (name: string, image: string): KubernetesObject => ({
    apiVersion: "apps/v1",
    kind,
    metadata: { namespace: "a", name },
    spec: { ...spec, template: { metadata: { labels }, spec: { containers: [{ image, ports }] } } },
    status: { desiredNumberScheduled: 3 },
  });
  const served = {
    selector: labels,
    ports: targets.map((targetPort, at) => ({ name: `p${at}`, port: 80 + at, targetPort })),
  };
  const service = { apiVersion: "v1", kind: "Service", metadata: { namespace: "a", name: "web" }, spec: served };
  return [service, workload(name, image), ...(hasTwin ? [workload("twin", "web:1")] : [])];
}

const image = "web:2";
const recreate = { strategy: { type: "Recreate" } };
const rolling = (replicas: number, rollingUpdate: JsonObject): Shape => ({
  spec: { replicas, strategy: { rollingUpdate } },
});
const labels = { app: "web", tier: "front" };
const other = { name: "web", containerPort: 9090 };

test.for<[string, Shape, Shape, string?]>([
  ["a rolling restart of one pod", {}, { image }],
  ["Recreate with new pods", {}, { image, spec: recreate }, "Recreate"],
  ["Recreate without new pods", {}, { spec: recreate }],
  ["the end of Recreate", { spec: recreate }, { image, spec: {} }],
  ["Recreate beside another backend", { spec: recreate, hasTwin: true }, { image }],
  ["Recreate without replicas", { spec: { ...recreate, replicas: 0 } }, { image }],
  ["all pods unavailable", rolling(2, { maxUnavailable: 2 }), { image }, "maxUnavailable 2"],
  ["a share that rounds down", rolling(2, { maxUnavailable: "99%" }), { image }],
  ["one pod without surge", rolling(1, { maxSurge: 0 }), { image }, "only pod"],
  ["a StatefulSet of one", { kind: "StatefulSet" }, { image }, "only pod"],
  ["a StatefulSet of two", { kind: "StatefulSet", spec: { replicas: 2 } }, { image }],
  ["OnDelete", { kind: "StatefulSet", spec: { updateStrategy: { type: "OnDelete" } } }, { image }],
  ["a DaemonSet", { kind: "DaemonSet" }, { image }],
  [
    "a DaemonSet at once",
    { kind: "DaemonSet", spec: { updateStrategy: { rollingUpdate: { maxUnavailable: "100%" } } } },
    { image },
    "100%",
  ],
  ["no replicas", {}, { spec: { replicas: 0 } }, "scaled to 0"],
  ["a narrower selector", {}, { labels }, "selector app=web,tier=front"],
  ["a narrower selector that waits for its pods", {}, { labels, serviceWaits: true }],
  ["another selector that waits for its pods", {}, { labels: { app: "new" }, serviceWaits: true }, "selector"],
  ["a wider selector", { labels }, { labels: usual.labels }],
  ["another name of the port", {}, { ports: [other], targets: ["web"] }, 'targetPort "web"'],
  ["another number of the port", { targets: [8080] }, { ports: [other], targets: [9090] }, "targetPort 9090"],
  ["another number behind the same name", {}, { ports: [{ ...other, name: "http" }] }],
  ["one more port", {}, { ports: [...usual.ports, other], targets: ["http", "web"] }],
  ["a replaced workload", {}, { replaces: "Deployment" }, "Deployment/web is replaced"],
  ["a replaced Service", {}, { replaces: "Service" }, "it is replaced"],
  ["a workload that goes after its successor is ready", {}, { name: "next" }],
  ["a workload that goes first", {}, { name: "next", goesFirst: true }, "is deleted before"],
])("%s", ([, from, to, said]) => {
  const [before, after] = [objectsOf(from), objectsOf({ ...from, ...to })];
  const changes = after.map((body) => {
    const live = before.find((each) => keyOf(each) === keyOf(body));
    const target = { ...createTarget(body), dependsOn: to.serviceWaits ? [keyOf(after[1])] : [] };
    const action = body.kind === to.replaces ? "recreate" : "change";
    return (live ? { action, target, differences: diffObjects(live, body) } : { action: "create", target }) as Change;
  });
  const deletions = to.name ? [{ ref: refOf(before[1]), goesFirst: to.goesFirst }] : [];
  const found = findInterruptedServices({ before, after, changes, deletions, manager: "test" });
  expect(found.map(describeConsequence)).toEqual(
    said ? [{ topic: "Interruptions", text: expect.stringContaining(said) }] : [],
  );
});
