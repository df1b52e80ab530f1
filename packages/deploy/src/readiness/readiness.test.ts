import type { JsonObject, KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { type ReadinessContext, readinessOf } from "./readiness.ts";

interface Row {
  readonly rule: string;
  readonly object: readonly [apiVersion: string, kind: string, metadata: JsonObject, rest: JsonObject];
  readonly context?: ReadinessContext;
  readonly expect: string;
}

const available = { type: "Available", status: "True" };
const rolledOut = { type: "Progressing", status: "True", reason: "NewReplicaSetAvailable" };
const replicas = (count: number): JsonObject => ({
  replicas: count,
  updatedReplicas: count,
  availableReplicas: count,
  readyReplicas: count,
});

test.for<Row>([
  {
    rule: "an APIService is not waited for on a server without aggregation",
    object: [
      "apiregistration.k8s.io/v1",
      "APIService",
      {},
      {
        status: {
          conditions: [
            { type: "Available", status: "False", reason: "AggregationNotSupported", message: "nothing is forwarded" },
          ],
        },
      },
    ],
    expect: "ready: its Service exists, but nothing is forwarded",
  },
  {
    rule: "a gateway has to be programmed",
    object: [
      "gateway.networking.k8s.io/v1",
      "Gateway",
      {},
      { status: { conditions: [{ type: "Programmed", status: "False", reason: "AddressNotAssigned" }] } },
    ],
    expect: "waiting: Programmed=False: AddressNotAssigned",
  },
  {
    rule: "a route has to be accepted by its parents",
    object: [
      "gateway.networking.k8s.io/v1",
      "HTTPRoute",
      {},
      { status: { parents: [{ conditions: [{ type: "Accepted", status: "False" }] }] } },
    ],
    expect: "waiting: Accepted=False",
  },
  {
    rule: "a daemon set that is updated on delete does not wait for new pods",
    object: [
      "apps/v1",
      "DaemonSet",
      { generation: 2 },
      {
        spec: { updateStrategy: { type: "OnDelete" } },
        status: {
          observedGeneration: 2,
          desiredNumberScheduled: 1,
          currentNumberScheduled: 1,
          numberAvailable: 1,
          numberReady: 1,
        },
      },
    ],
    expect: "ready: All replicas scheduled as expected. Replicas: 1",
  },
  {
    rule: "the pods of a stateful set have to be ready for minReadySeconds",
    object: [
      "apps/v1",
      "StatefulSet",
      {},
      { spec: { minReadySeconds: 10 }, status: { ...replicas(1), availableReplicas: 0 } },
    ],
    expect: "waiting: Available: 0/1",
  },
  {
    rule: "a status about an older generation does not count",
    object: ["apps/v1", "Deployment", { generation: 2 }, { status: { observedGeneration: 1, ...replicas(1) } }],
    expect: "waiting: Deployment generation is 2, but latest observed generation is 1",
  },
  {
    rule: "a deployment scaled to zero is ready",
    object: [
      "apps/v1",
      "Deployment",
      {},
      { spec: { replicas: 0, progressDeadlineSeconds: 600 }, status: { conditions: [available, rolledOut] } },
    ],
    expect: "ready: Deployment is available. Replicas: 0",
  },
  {
    rule: "old pods have to go",
    object: ["apps/v1", "Deployment", {}, { spec: { replicas: 3 }, status: { ...replicas(3), replicas: 4 } }],
    expect: "waiting: Pending termination: 1",
  },
  {
    rule: "a deployment without a status has nothing yet",
    object: ["apps/v1", "Deployment", {}, { spec: { replicas: 3 } }],
    expect: "waiting: Replicas: 0/3",
  },
  {
    rule: "a deadline that has passed is final",
    object: [
      "apps/v1",
      "Deployment",
      {},
      { status: { conditions: [{ type: "Progressing", status: "False", reason: "ProgressDeadlineExceeded" }] } },
    ],
    expect: "failed: Progress deadline exceeded",
  },
  {
    rule: "a paused deployment is left alone",
    object: ["apps/v1", "Deployment", {}, { spec: { paused: true, replicas: 3 }, status: {} }],
    expect: "ready: paused",
  },
  {
    rule: "a stateful set rolls out down to its partition",
    object: [
      "apps/v1",
      "StatefulSet",
      {},
      {
        spec: { replicas: 3, updateStrategy: { rollingUpdate: { partition: 0 } } },
        status: { replicas: 3, readyReplicas: 3, updatedReplicas: 2 },
      },
    ],
    expect: "waiting: updated: 2/3",
  },
  {
    rule: "a daemon set that no controller has seen",
    object: ["apps/v1", "DaemonSet", { generation: 1 }, { status: {} }],
    expect: "waiting: DaemonSet status.observedGeneration not found",
  },
  {
    rule: "a daemon set that no node fits",
    object: [
      "apps/v1",
      "DaemonSet",
      { generation: 1 },
      { status: { observedGeneration: 1, desiredNumberScheduled: 0 } },
    ],
    expect: "ready: All replicas scheduled as expected. Replicas: 0",
  },
  {
    rule: "a condition about an older generation does not count",
    object: [
      "example.dev/v1",
      "Widget",
      { generation: 4 },
      { status: { conditions: [{ type: "Ready", status: "True", observedGeneration: 3 }] } },
    ],
    expect: "waiting: Ready is about an older generation",
  },
  {
    rule: "Reconciling wins over Ready",
    object: [
      "example.dev/v1",
      "Widget",
      {},
      {
        status: {
          conditions: [
            { type: "Ready", status: "True" },
            { type: "Reconciling", status: "True", message: "busy" },
          ],
        },
      },
    ],
    expect: "waiting: busy",
  },
  {
    rule: "a definition whose names are taken has failed, though it was established before",
    object: [
      "apiextensions.k8s.io/v1",
      "CustomResourceDefinition",
      {},
      {
        status: {
          conditions: [
            { type: "Established", status: "True" },
            {
              type: "NamesAccepted",
              status: "False",
              reason: "ListKindConflict",
              message: '"FooList" is already in use',
            },
          ],
        },
      },
    ],
    expect: 'failed: "FooList" is already in use',
  },
  {
    rule: "a new definition has null for conditions",
    object: ["apiextensions.k8s.io/v1", "CustomResourceDefinition", {}, { status: { conditions: null } }],
    expect: "waiting: Install in progress",
  },
  {
    rule: "a job is ready when it is complete, not while it runs",
    object: ["batch/v1", "Job", {}, { status: { startTime: "2026-01-01T00:00:00Z", active: 1 } }],
    expect: "waiting: Job in progress. success:0, active: 1, failed: 0",
  },
  {
    rule: "a crash loop is shown and waited for",
    object: [
      "v1",
      "Pod",
      {},
      {
        status: {
          phase: "Running",
          containerStatuses: [{ name: "web", state: { waiting: { reason: "CrashLoopBackOff" } } }],
        },
      },
    ],
    expect: "waiting: Containers in CrashLoop state: web",
  },
  {
    rule: "a load balancer needs an address",
    object: [
      "v1",
      "Service",
      {},
      { spec: { type: "LoadBalancer", clusterIP: "10.0.0.1" }, status: { loadBalancer: {} } },
    ],
    expect: "waiting: the load balancer has no address yet",
  },
  {
    rule: "a claim that binds late is ready while no pod uses it",
    object: ["v1", "PersistentVolumeClaim", {}, { status: { phase: "Pending" } }],
    context: { awaitsConsumer: true },
    expect: "ready: PVC binds when a pod uses it",
  },
  {
    rule: "a lost claim has failed",
    object: ["v1", "PersistentVolumeClaim", {}, { status: { phase: "Lost" } }],
    context: { awaitsConsumer: true },
    expect: "failed: the volume of the claim is lost",
  },
  {
    rule: "an add-on API says why it is not available",
    object: [
      "apiregistration.k8s.io/v1",
      "APIService",
      {},
      {
        status: {
          conditions: [{ type: "Available", status: "False", reason: "ServiceNotFound", message: "no service" }],
        },
      },
    ],
    expect: "waiting: ServiceNotFound: no service",
  },
  {
    rule: "what is being deleted is not ready",
    object: ["v1", "ConfigMap", { deletionTimestamp: "2026-01-01T00:00:00Z" }, {}],
    expect: "terminating: Resource scheduled for deletion",
  },
])("$rule", ({ object: [apiVersion, kind, metadata, rest], context, expect: expected }) => {
  const object: KubernetesObject = { apiVersion, kind, metadata: { name: "a", ...metadata }, ...rest };
  const { state, message } = readinessOf(object, context);
  expect(`${state}: ${message}`).toBe(expected);
});

const [pods, suspend] = [{ "f:template": { "f:spec": { "f:containers": {} } } }, { "f:suspend": {} }];

test.for<{ by: string; owned: JsonObject[]; asked?: boolean; state: string }>([
  { by: "its author", owned: [{ ...pods, ...suspend }], state: "ready" },
  { by: "admission", owned: [pods], state: "waiting" },
  { by: "another manager", owned: [pods, suspend], state: "waiting" },
  { by: "admission, against its input", owned: [{ ...pods, ...suspend }], asked: false, state: "waiting" },
  { by: "its input", owned: [pods], asked: true, state: "ready" },
])("a Job that is suspended by $by is $state", ({ owned, asked, state }) => {
  const managedFields = owned.map((fields, at) => ({
    manager: `m${at}`,
    apiVersion: "batch/v1",
    operation: "Apply",
    fieldsV1: { "f:spec": fields },
  }));
  const status = { conditions: [{ type: "Suspended", status: "True" }] };
  const job = {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name: "j", managedFields },
    spec: { suspend: true },
    status,
  } as KubernetesObject;
  const input = asked === undefined ? undefined : { ...job, spec: { suspend: asked } };
  expect(readinessOf(job, { input }).state).toBe(state);
});
