import { diffObjects, type JsonObject, type KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import type { Change } from "../model/change.ts";
import { createTarget } from "../model/target.ts";
import { findWeakenedWorkloads } from "./weakened-workloads.ts";
import { describeConsequence } from "./wording.ts";

const probed = (name: string): JsonObject => ({ name, readinessProbe: { tcpSocket: { port: 80 } } });
const usual = {
  kind: "Deployment",
  spec: { replicas: 3 } as JsonObject,
  containers: [probed("web")],
  initContainers: [] as JsonObject[],
  selector: { app: "web" },
};
type Shape = Partial<typeof usual>;

function objectsOf(shape: Shape): [workload: KubernetesObject, service: KubernetesObject] {
  const { kind, spec, containers, initContainers, selector } = { ...usual, ...shape };
  const metadata = { namespace: "a", name: "web" };
  const template = { metadata: { labels: { app: "web" } }, spec: { containers, initContainers } };
  return [
    { apiVersion: "apps/v1", kind, metadata, spec: { ...spec, template } },
    { apiVersion: "v1", kind: "Service", metadata, spec: { selector } },
  ];
}

const bare = { containers: [{ name: "web" }] };
const withAgent = { containers: [probed("web"), probed("agent")] };
const byDefault = { spec: { replicas: 1 } };

/** The last shape is what the server makes of the wanted one. */
test.for<[string, said: string | undefined, from: Shape, wanted: Shape, answered?: Shape]>([
  ["a probe that goes", "container web", {}, bare],
  ["a probe of a StatefulSet", "container web", { kind: "StatefulSet" }, bare],
  [
    "a probe that goes while a sidecar keeps its own",
    "container web",
    withAgent,
    { containers: [{ name: "web" }, probed("agent")] },
  ],
  [
    "the probe of a native sidecar",
    "container agent",
    { initContainers: [probed("agent")] },
    { initContainers: [{ name: "agent" }] },
  ],
  [
    "a container that is renamed without its probe",
    "container web",
    withAgent,
    { containers: [{ name: "app" }, probed("agent")] },
  ],
  ["a container that is renamed with its probe", undefined, {}, { containers: [probed("app")] }],
  ["a sidecar that goes with its probe", undefined, withAgent, { containers: [probed("web")] }],
  ["another sort of probe", undefined, {}, { containers: [{ name: "web", readinessProbe: { exec: {} } }] }],
  ["a probe that somebody else has added", undefined, {}, bare, { containers: [probed("web")] }],
  ["a container that never had a probe", undefined, bare, { containers: [{ name: "web", image: "web:2" }] }],
  ["replicas that go", "from 3 pods to 1", {}, { spec: {} }, byDefault],
  ["replicas that are lowered on purpose", undefined, {}, byDefault],
  ["replicas that an autoscaler keeps", undefined, {}, { spec: {} }, { spec: { replicas: 3 } }],
  ["one replica that becomes the default", undefined, byDefault, { spec: {} }, byDefault],
  ["a workload without pods", undefined, { spec: { replicas: 0 } }, bare],
  ["a workload behind no Service", undefined, { selector: { app: "other" } }, { ...bare, spec: {} }, byDefault],
])("%s", ([, said, from, wanted, answered]) => {
  const [before, after] = [objectsOf(from), objectsOf({ ...from, ...wanted })];
  const [next] = objectsOf({ ...from, ...wanted, ...answered });
  const change = { action: "change", target: createTarget(after[0]), differences: diffObjects(before[0], next) };
  const found = findWeakenedWorkloads({ before, after, changes: [change as Change], manager: "test" });
  expect(found.map(describeConsequence)).toEqual(
    said ? [{ topic: "Interruptions", text: expect.stringContaining(said) }] : [],
  );
});
