import type { JsonObject, KubernetesObject } from "@slipway/objects";
import { describe, expect, test } from "vitest";
import { compileReadinessRules } from "./expression-rules.ts";
import { readinessOf } from "./readiness.ts";
import { mostReported, undatedStatusOf, unlessFallenSilent } from "./status-history.ts";
import { namesTask, objectionToTask } from "./tasks.ts";
import { withRemedy } from "./verdict.ts";

/** `Synced=False/Reason/message` */
function conditions(...texts: string[]): JsonObject {
  return {
    conditions: texts.map((text) => {
      const [type, status, reason, message] = text.split(/[=/]/);
      return { type, status, reason, message };
    }),
  };
}

/** @param name `Kind.group` */
function object(name: string, status: JsonObject, spec: JsonObject = {}): KubernetesObject {
  const [kind = "", ...group] = name.split(".");
  return { apiVersion: `${group.join(".")}/v1`, kind, metadata: { name: "a", generation: 2 }, spec, status };
}

const widget = (status: JsonObject, spec?: JsonObject) => object("Widget.example.dev", status, spec);

function verdict(live: KubernetesObject): string {
  const { state, message } = readinessOf(live);
  return `${state}: ${message}`;
}

const unconfirmed = "ready: unconfirmed: nothing reports whether it works";
const accepted = (status: string, observedGeneration: number) => ({
  conditions: [{ type: "Accepted", status, observedGeneration }],
});

test.for<[JsonObject, string, JsonObject?]>([
  [{}, unconfirmed],
  [{ id: "1", phase: "Somewhere" }, unconfirmed],
  [conditions("Failed=False", "UpgradeAvailable=False", "Paused=False"), unconfirmed],
  [conditions("Available=True", "Degraded=False", "Progressing=False"), "ready: Available=True"],
  [conditions("Available=True", "Progressing=True/NewReplicaSetAvailable"), "ready: Available=True"],
  [conditions("Available=True", "Progressing=True/Scaling"), "waiting: Progressing=True: Scaling"],
  [conditions("Available=True", "Progressing=False/RolloutAborted"), "waiting: Progressing=False: RolloutAborted"],
  [conditions("Ready=True", "BackupsConfigured=False"), "ready: Resource is Ready"],
  [conditions("Ready=True", "Synced=False/Denied/no quota"), "waiting: Synced=False: Denied: no quota"],
  [conditions("Synced=False", "InvalidSpec=True"), "waiting: InvalidSpec=True"],
  [conditions("DatabaseProvisioned=Unknown"), "waiting: DatabaseProvisioned=Unknown"],
  [conditions("Advertised=False/AdvertiseError"), "waiting: Advertised=False: AdvertiseError"],
  [{ conditions: [{ type: "example.dev/app-ready", status: false }] }, "waiting: example.dev/app-ready=False"],
  [{ conditions: [] }, "waiting: its list of conditions is still empty"],
  [accepted("True", 1), "waiting: Accepted is about an older generation"],
  [{ ancestors: [accepted("True", 2), accepted("False", 2)] }, "waiting: Accepted=False"],
  [{ parents: [accepted("False", 1), accepted("True", 2)] }, "ready: Accepted=True"],
  [{ phase: "Failed", message: "no disk" }, "waiting: phase is Failed: no disk"],
  [{ clusterState: "ROLLING_UPGRADE" }, "waiting: clusterState is ROLLING_UPGRADE"],
  [{ health: { status: "NotReady" } }, "waiting: health.status is NotReady"],
  [{ phase: "Running", lastBackupStatus: "Failed" }, "ready: phase: Running"],
  [{ memberStatus: [{ health: "Healthy" }, { health: "Unhealthy" }] }, "waiting: memberStatus.health is Unhealthy"],
  [conditions("Available=True", "Progressing=Unknown"), "waiting: Progressing=Unknown"],
  [conditions("Running=True/Running/Reconciling"), "waiting: Running=True: Running: Reconciling"],
  [conditions("Running=True/Successful/Awaiting next reconciliation"), unconfirmed],
  [{ state: "NoErrors" }, unconfirmed],
  [{ state: "ProvisioningComplete" }, "ready: state: ProvisioningComplete"],
  [{ ready: false, failureMessage: "no image" }, "waiting: not ready: no image"],
  [{ readyReplicas: 1 }, "waiting: readyReplicas: 1/3", { replicas: 3 }],
  [{ readyReplicas: 0 }, "ready: readyReplicas: 0", { replicas: 0 }],
  [{ ready: "1/2" }, "waiting: ready: 1/2"],
  [{ observedGeneration: "5978642193", phase: "Healthy" }, "ready: phase: Healthy"],
  [{ conditions: "none", parents: [null, 1], phase: 3, error: [] }, unconfirmed],
])("by convention, %j is %s", ([status, expected, spec]) => {
  expect(verdict(widget(status, spec))).toBe(expected);
});

const vpc = "VPC.ec2.services.k8s.aws";
const postgres = "Cluster.postgresql.cnpg.io";
const healthy = "Cluster in healthy state";
const application = "Application.argoproj.io";
const drifted = { health: { status: "Healthy" }, sync: { status: "OutOfSync" } };

test.for<[string, JsonObject, string, JsonObject?]>([
  [vpc, {}, "waiting: ACK has not reported on it yet"],
  [vpc, conditions("ACK.ResourceSynced=True", "ACK.Terminal=False"), "ready: ACK.ResourceSynced=True"],
  [vpc, conditions("ACK.ResourceSynced=False"), "waiting: ACK.ResourceSynced=False"],
  [vpc, conditions("ACK.Terminal=True//bad CIDR"), "failed: ACK.Terminal=True: bad CIDR"],
  ["Net.example.dev", {}, "waiting: Crossplane has not reported on it yet", { forProvider: {} }],
  ["VPC.ec2.aws.upbound.io", conditions("Synced=True"), "waiting: Crossplane has not reported Ready yet"],
  ["VPC.ec2.aws.upbound.io", conditions("Ready=False", "Synced=False//denied"), "waiting: Synced=False: denied"],
  [
    "VPC.ec2.aws.upbound.io",
    conditions("Ready=True", "LastAsyncOperation=False//denied"),
    "waiting: LastAsyncOperation=False: denied",
  ],
  ["VolumeSnapshot.snapshot.storage.k8s.io", { readyToUse: false }, "waiting: not readyToUse"],
  [
    application,
    { health: { status: "Healthy" }, sync: { status: "OutOfSync" } },
    "ready: Healthy, OutOfSync",
    { syncPolicy: { automated: { enabled: false } } },
  ],
  ["ProviderConfig.aws.upbound.io", {}, unconfirmed],
  ["SQLInstance.sql.cnrm.cloud.google.com", {}, "waiting: Config Connector has not reported on it yet"],
  [postgres, {}, "waiting: CloudNativePG has not reported on it yet"],
  [postgres, { ...conditions("Ready=True"), phase: "Switchover" }, "waiting: Switchover"],
  [postgres, { phase: healthy, instances: 1 }, "waiting: readyInstances: 0/1", { instances: 1 }],
  [postgres, { phase: healthy, readyInstances: 2 }, "waiting: readyInstances: 2/3", { instances: 3 }],
  [postgres, { ...conditions("Ready=True", "LastBackupSucceeded=False"), phase: healthy }, `ready: ${healthy}`],
  ["Certificate.cert-manager.io", {}, "waiting: cert-manager has not reported on it yet"],
  ["Certificate.cert-manager.io", conditions("Ready=True", "Issuing=True"), "ready: Resource is Ready"],
  ["Certificate.cert-manager.io", conditions("Ready=False", "Issuing=False//no CA"), "waiting: Issuing=False: no CA"],
  ["ExternalSecret.external-secrets.io", {}, "waiting: External Secrets has not reported on it yet"],
  ["ExternalSecret.external-secrets.io", conditions("Ready=True"), "ready: Resource is Ready"],
  ["HTTPRoute.gateway.networking.k8s.io", {}, unconfirmed],
  ["GatewayClass.gateway.networking.k8s.io", conditions("Accepted=Unknown"), "waiting: Accepted=Unknown"],
  [application, drifted, "ready: Healthy, OutOfSync"],
  [application, drifted, "waiting: Healthy, OutOfSync", { syncPolicy: { automated: {} } }],
  ["Kustomization.kustomize.toolkit.fluxcd.io", {}, "waiting: Flux has not reported on it yet"],
  ["HelmRepository.source.toolkit.fluxcd.io", {}, unconfirmed, { type: "oci" }],
  ["KafkaTopic.kafka.strimzi.io", conditions("NotReady=True//too few"), "waiting: NotReady=True: too few"],
  ["KafkaNodePool.kafka.strimzi.io", { conditions: [], replicas: 3 }, unconfirmed],
])("%s with %j is %s", ([kind, status, expected, spec]) => {
  expect(verdict(object(kind, status, spec))).toBe(expected);
});

test.for<[string, JsonObject, string]>([
  ["Backup.postgresql.cnpg.io", { phase: "started" }, "phase is started"],
  [postgres, { phase: "Setting up primary" }, "Setting up primary"],
  [postgres, { phase: healthy, instances: 1 }, "readyInstances: 0/1"],
])("%s with %j is not open to doubt", ([kind, status, expected]) => {
  expect(withRemedy(readinessOf(object(kind, status)), "say so")).toBe(expected);
});

test("only a verdict that is open to doubt says how to overrule it", () => {
  const shown = (status: JsonObject) => withRemedy(readinessOf(widget(status)), "say so");
  expect(shown({ phase: "Pending" })).toBe("phase is Pending (if it is in fact ready, say so)");
  expect(shown(conditions("Ready=False//starting"))).toBe("starting");
});

test("a user's rule shows the object's words, and never its own source", () => {
  const rule = { apiVersion: "example.dev/v1", kind: "Widget", current: "isUp", failed: "isDown" };
  const rules = compileReadinessRules([rule], (source) => () => source === "isDown");
  const live = widget(conditions("Abandoned=True//no quota", "Scheduled=False//later"));
  expect(readinessOf(live, { rule: rules.get("Widget.example.dev") })).toEqual({
    state: "failed",
    message: "failed by its readiness rule: Abandoned=True: no quota",
  });
});

describe("a status over time", () => {
  test.for<[JsonObject, JsonObject, string]>([
    [conditions("Ready=True"), {}, "waiting"],
    [conditions("Ready=False"), { id: "1" }, "waiting"],
    [{ id: "1" }, {}, "waiting"],
    [{ id: "1" }, { id: "2" }, "ready"],
    [conditions("SpecError=True"), {}, "ready"],
  ])("after %j, %j is %s", ([before, after, state]) => {
    const live = widget(after);
    expect(unlessFallenSilent(readinessOf(live), live, mostReported(widget(before), undefined)).state).toBe(state);
  });

  test.for<JsonObject>([{}, { observedGeneration: 2, phase: "Ready" }, accepted("True", 2)])(
    "%j cannot be outdated unnoticed",
    (status) => expect(undatedStatusOf(widget(status))).toBeUndefined(),
  );

  test("only the deciding condition and the phase renew a status", () => {
    const of = (status: JsonObject) => undatedStatusOf(widget(status));
    const before = of(conditions("Ready=True"));
    expect(of({ ...conditions("Ready=True", "BackedUp=True"), connections: 7 })).toBe(before);
    expect(of(conditions("Ready=True/Updated"))).not.toBe(before);
    expect(of({ ...conditions("Ready=True"), phase: "Running" })).not.toBe(before);
  });
});

const dated = (type: string, status: string, observedGeneration?: number, message?: string) => ({
  type,
  status,
  observedGeneration,
  message,
});
const refused = dated("Ready", "False", 2, "the key is refused");
const retrying = dated("Reconciling", "True", 2, "at work");
const behind = "Widget generation is 2, but latest observed generation is 1";

test.for<[JsonObject, string, JsonObject?]>([
  [{ observedGeneration: 1, conditions: [retrying, refused] }, `waiting: the key is refused (${behind})`],
  [{ observedGeneration: 1, conditions: [{ ...refused, observedGeneration: 1 }] }, `waiting: ${behind}`],
  [{ observedGeneration: 1, phase: "Failed", message: "no disk" }, `waiting: phase is Failed: no disk (${behind})`],
  [{ conditions: [retrying, refused] }, "waiting: the key is refused"],
  [
    { conditions: [dated("Ready", "True", 1), dated("Synced", "False", 2, "denied")] },
    "waiting: Synced=False: denied (Ready is about an older generation)",
  ],
  [
    { conditions: [dated("Ready", "True"), dated("Synced", "True", 1)] },
    "waiting: Synced is about an older generation",
  ],
  [
    { conditions: [dated("Ready", "True", 2), dated("Synced", "True", 1)] },
    "waiting: Synced is about an older generation",
    { forProvider: {} },
  ],
  [{ conditions: [dated("Ready", "True", 2), dated("Installed", "True", 1)] }, "ready: Resource is Ready"],
  [{ conditions: [dated("Ready", "True"), dated("Initialized", "True", 1)] }, "ready: Resource is Ready"],
])("errors and generations: %j is %s", ([status, expected, spec]) => {
  expect(verdict(widget(status, spec))).toBe(expected);
});

test.for<[JsonObject, string]>([
  [conditions("PreBackupPodReady=True/NoPreBackupPodsFound"), "waiting"],
  [conditions("Ready=True/Ready", "Progressing=True/Started"), "waiting"],
  [conditions("Progressing=False/Finished", "Completed=True/Failed"), "failed"],
  [conditions("Progressing=False/Finished", "Completed=True/Succeeded"), "ready"],
  [conditions("Ready=True", "Complete=False/JobRunning"), "waiting"],
  [conditions("Complete=True/JobFailed"), "failed"],
  [conditions("Succeeded=False/Failed"), "failed"],
  [conditions("Failed=True"), "failed"],
  [conditions("Running=True/Successful", "Successful=True"), "ready"],
  [conditions("Ready=True"), "ready"],
  [{ state: "Running" }, "waiting"],
  [{ state: "error" }, "failed"],
  [{ phase: "FinalizingPartiallyFailed" }, "waiting"],
  [{ phase: "PartiallyFailed" }, "failed"],
  [{ phase: "Completed" }, "ready"],
  [{ readyToUse: true }, "ready"],
  [{ id: "1" }, "waiting"],
])("a task with the status %j is %s", ([status, state]) => {
  expect((objectionToTask(widget(status), true) ?? readinessOf(widget(status))).state).toBe(state);
});

test("a schedule is no task, and a hook may have a status that follows no convention", () => {
  expect(["Backup", "MySQLRestore", "ScheduledBackup", "BackupPolicy"].map(namesTask)).toEqual([
    true,
    true,
    false,
    false,
  ]);
  expect(objectionToTask(widget({ id: "1" }), false)).toBeUndefined();
});
