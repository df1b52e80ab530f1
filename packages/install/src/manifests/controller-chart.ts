import { readFileSync } from "node:fs";
import {
  controllerName,
  controllerObjects,
  kindsNamespace,
  noProtectionWarning,
  protectionObjects,
} from "@slipway/kinds/definitions";
import type { JsonObject } from "@slipway/objects";
import { readYaml } from "@slipway/objects/yaml";
import { flag, section } from "../values/schema.ts";
import {
  bindEverywhere,
  deployment,
  disruptionBudget,
  kept,
  type Manifest,
  manifest,
  manifestOf,
  monitoringValues,
  type PartChart,
  podAddress,
  serviceMonitor,
  slipwayCommand,
  workloadValues,
} from "./part-chart.ts";
import { type Fields, merged, type Template, value, when } from "./template.ts";

const port = 9440;
const lacksPolicies = 'semverCompare "<1.30.0-0" .Capabilities.KubeVersion.Version';
const advice = `The controller runs in the namespace ${kindsNamespace}. Pass -n ${kindsNamespace} --create-namespace.`;
const isUnprotected = 'eq (toString (.Values.protection).enabled) "false"';

/** The policy has a keep mark, so leaving it out does not delete it. */
export const protectionStays: string =
  "protection.enabled is off, but a policy that is already installed stays in force. To remove it, run: " +
  "kubectl delete validatingadmissionpolicybinding,validatingadmissionpolicy slipway-protection";

/** Everything that `slipway controller` needs to run in a cluster. Its CRD is a template, because Helm never upgrades `crds/`. */
export const controllerChart: PartChart = {
  name: controllerName,
  workload: controllerName,
  schema: section("Runs the kinds of a cluster that are written in TypeScript.", {
    ...workloadValues(controllerName, {
      resources: { requests: { cpu: "100m", memory: "256Mi" }, limits: { memory: "1Gi" } },
    }),
    serviceMonitor: monitoringValues("A ServiceMonitor that scrapes the metrics."),
    prometheusRule: monitoringValues("A PrometheusRule with the alerts."),
    protection: section("The policy that enforces the label slipway/protected.", {
      enabled: flag("It is left out before Kubernetes 1.30. Turning it off deletes no installed policy.", true),
    }),
  }),
  ignoresUnknown: true,
  objects: () => [
    ...(controllerObjects as readonly Manifest[])
      .filter(({ kind }) => kind !== "Namespace")
      .map((object) => manifest(object.kind === "CustomResourceDefinition" ? keep(object) : object)),
    ...(protectionObjects as readonly Manifest[]).map((each) =>
      when(value("protection.enabled"), manifest(keep(each))),
    ),
    workload(),
    disruptionBudget(controllerName),
    ...monitoring(),
  ],
  prelude: `{{- if ne .Release.Namespace "${kindsNamespace}" }}{{ fail "${advice}" }}{{ end }}
{{- if ${lacksPolicies} }}{{ $_ := set $values.protection "enabled" false }}{{ end }}`,
  notes: `{{ if ${lacksPolicies} }}Warning: ${noProtectionWarning}\n{{ else if ${isUnprotected} }}Warning: ${protectionStays}\n{{ end }}To check the installation, run: slipway doctor`,
};

/** Definitions and instances outlive the installation, so their CRD and their protection do too. */
function keep(object: Manifest): Manifest {
  return { ...object, metadata: { ...object.metadata, annotations: merged(object.metadata?.annotations, kept) } };
}

function workload(): Fields {
  const probe = (path: string): JsonObject => ({ httpGet: { path, port: "metrics" }, timeoutSeconds: 5 });
  return deployment(controllerName, {
    annotations: {
      "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes": "tmp",
      // A restore would wait for hours to fill the volume of a saved pod, which the running Deployment has removed.
      "backup.velero.io/backup-volumes-excludes": "tmp",
    },
    // Helm reads the charts of kinds from files.
    pod: { serviceAccountName: controllerName, volumes: [{ name: "tmp", emptyDir: { sizeLimit: "256Mi" } }] },
    container: {
      name: "controller",
      command: [...slipwayCommand, "controller"],
      ports: [{ name: "metrics", containerPort: port }],
      startupProbe: { ...probe("/healthz"), periodSeconds: 2, failureThreshold: 150 },
      readinessProbe: { ...probe("/readyz"), periodSeconds: 5 },
      // A controller that is short of CPU answers late, and a restart would only add to its work.
      livenessProbe: { ...probe("/healthz"), timeoutSeconds: 30, periodSeconds: 10, failureThreshold: 6 },
      volumeMounts: [{ name: "tmp", mountPath: "/tmp" }],
    },
    args: [bindEverywhere, `--port=${port}`],
    env: [podAddress],
  });
}

function monitoring(): Template[] {
  const service = manifestOf(controllerName, {
    apiVersion: "v1",
    kind: "Service",
    spec: { selector: { app: controllerName }, ports: [{ name: "metrics", port, targetPort: "metrics" }] },
  });
  const rule = manifestOf(controllerName, {
    apiVersion: "monitoring.coreos.com/v1",
    kind: "PrometheusRule",
    metadata: { labels: value("prometheusRule.labels") },
    spec: readYaml(readFileSync(new URL("../../alerts.yaml", import.meta.url), "utf8"), { source: "alerts.yaml" }),
  });
  return [
    when(value("serviceMonitor.enabled"), service),
    // Prometheus would replace the namespace of an instance with that of the controller.
    serviceMonitor(controllerName, { port: "metrics", honorLabels: true }),
    when(value("prometheusRule.enabled"), rule),
  ];
}
