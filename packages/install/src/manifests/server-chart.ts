import { applicationGroup, applicationRoles } from "@slipway/applications";
import {
  certificateRotation,
  certificateSecret,
  features,
  servedGroups,
  serverName,
} from "@slipway/applications/serve";
import type { JsonObject } from "@slipway/objects";
import { flag, section } from "../values/schema.ts";
import {
  deployment,
  disruptionBudget,
  type Manifest,
  manifest,
  manifestOf,
  monitoringValues,
  namespace,
  type PartChart,
  serviceMonitor,
  workloadValues,
} from "./part-chart.ts";
import { type Fields, merged, provided, text, unless, value, when } from "./template.ts";

export const defaultPort = 6443;
/** The lowest port that the pods can listen on, since they do not run as root. */
export const lowestPort = 1024;

const labels = { app: serverName };
const certificateFolder = "/tmp/cozystack-api-certs";
const certManager = value("certManager");
const serviceName = text`${serverName}.${namespace}.svc`;
const controlPlane = { matchExpressions: [{ key: "node-role.kubernetes.io/control-plane", operator: "Exists" }] };

/** Everything that `slipway serve` needs in a cluster, apart from its CRDs. */
export const serverChart: PartChart = {
  name: "slipway",
  workload: serverName,
  schema: section("Serves the kinds that a cluster declares, behind its aggregation layer.", {
    ...workloadValues(serverName, {
      resources: { requests: { cpu: "100m", memory: "256Mi" }, limits: { memory: "1Gi" } },
      tolerations: [{ operator: "Exists" }],
      affinity: {
        nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference: controlPlane }] },
      },
    }),
    port: {
      type: "integer",
      description: "The port of the pods.",
      minimum: lowestPort,
      maximum: 65_535,
      default: defaultPort,
    },
    certManager: flag("Whether cert-manager issues the serving certificate, instead of the server itself."),
    serviceMonitor: monitoringValues("A ServiceMonitor that scrapes the metrics, with the token of Prometheus."),
  }),
  ignoresUnknown: true,
  objects: () => [
    ...[...serverAccess(), ...userRoles].map(own),
    ...certificates().map((object) => when(certManager, own(object))),
    workload(),
    disruptionBudget(serverName),
    ...[...networking, ...apiServices()].map(own),
    serviceMonitor(serverName, {
      port: "https",
      scheme: "https",
      bearerTokenFile: "/var/run/secrets/kubernetes.io/serviceaccount/token",
      tlsConfig: { serverName: serviceName, ca: { secret: { name: certificateSecret, key: "ca.crt" } } },
    }),
  ],
};

function own(object: Manifest): Fields {
  const { kind, metadata } = object;
  if (!kind.startsWith("Cluster") && kind !== "APIService") return manifestOf(serverName, object);
  return manifest({ ...object, metadata: { name: serverName, ...metadata, labels: merged(metadata?.labels, labels) } });
}

/** Extends `view`, `edit` and `admin`. The roles of tenants belong to the platform's own charts. */
const userRoles: readonly Manifest[] = applicationRoles.flatMap(({ metadata: { name = "", labels = {} }, ...role }) =>
  name === "tenantnamespaces-read" || name.startsWith(`${applicationGroup}:`)
    ? { ...role, metadata: { name, labels } }
    : [],
);

const networking: readonly Manifest[] = [
  {
    apiVersion: "v1",
    kind: "Service",
    spec: {
      selector: labels,
      ports: [{ name: "https", port: 443, targetPort: "https" }],
    },
  },
  {
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    // The source is not restricted: kube-apiserver uses the host network, which no pod selector matches.
    spec: { podSelector: { matchLabels: labels }, policyTypes: ["Ingress"], ingress: [{ ports: [{ port: "https" }] }] },
  },
];

/** `caBundle` is filled in by cert-manager or by the server. */
function apiServices(): Manifest[] {
  const annotations = { "cert-manager.io/inject-ca-from": provided(certManager, text`${namespace}/${serverName}`) };
  return servedGroups.map(({ group, version }) => ({
    apiVersion: "apiregistration.k8s.io/v1",
    kind: "APIService",
    metadata: { name: `${version}.${group}`, annotations },
    spec: { group, version, groupPriorityMinimum: 1000, versionPriority: 15, service: { name: serverName, namespace } },
  }));
}

/** A CA of its own, whose key never changes, so that renewing the serving certificate leaves `caBundle` valid. */
function certificates(): Manifest[] {
  const [selfSigned, ca] = [`${serverName}-selfsigned`, `${serverName}-ca`];
  const object = (kind: string, name: string, spec: Fields): Manifest => ({
    apiVersion: "cert-manager.io/v1",
    kind,
    metadata: { name },
    spec,
  });
  return [
    object("Issuer", selfSigned, { selfSigned: {} }),
    object("Certificate", ca, {
      isCA: true,
      commonName: ca,
      secretName: ca,
      duration: "43800h",
      privateKey: { rotationPolicy: "Never" },
      issuerRef: { name: selfSigned },
    }),
    object("Issuer", ca, { ca: { secretName: ca } }),
    object("Certificate", serverName, {
      secretName: certificateSecret,
      dnsNames: [serverName, serviceName],
      duration: "8760h",
      renewBefore: "720h",
      issuerRef: { name: ca },
    }),
  ];
}

function workload(): Fields {
  const probe = (path: string): JsonObject => ({
    httpGet: { path, port: "https", scheme: "HTTPS" },
    timeoutSeconds: 5,
  });
  const volume = "cozystack-api-certs";
  return deployment(serverName, {
    pod: {
      serviceAccountName: serverName,
      terminationGracePeriodSeconds: 60,
      // The pod's only process may have any user and group.
      volumes: when(certManager, [{ name: volume, secret: { secretName: certificateSecret, defaultMode: 0o444 } }]),
    },
    container: {
      name: serverName,
      ports: [{ name: "https", containerPort: value("port") }],
      startupProbe: { ...probe("/readyz"), periodSeconds: 2, failureThreshold: 900 },
      readinessProbe: { ...probe("/readyz"), periodSeconds: 5 },
      livenessProbe: { ...probe("/livez"), periodSeconds: 10, failureThreshold: 6 },
      volumeMounts: when(certManager, [{ name: volume, mountPath: certificateFolder, readOnly: true }]),
    },
    args: [
      text`--secure-port=${value("port")}`,
      when(certManager, `--tls-cert-file=${certificateFolder}/tls.crt`),
      when(certManager, `--tls-private-key-file=${certificateFolder}/tls.key`),
      unless(certManager, text`--certificate-secret=${namespace}/${certificateSecret}`),
      "--shutdown-delay-duration=10s",
    ],
  });
}

function serverAccess(): Manifest[] {
  const rbac = "rbac.authorization.k8s.io";
  const apiVersion = `${rbac}/v1`;
  const subjects = [{ kind: "ServiceAccount", name: serverName, namespace }];
  const bind = (kind: string, name: string) => ({
    apiVersion,
    kind: `${kind}Binding`,
    roleRef: { apiGroup: rbac, kind, name },
    subjects,
  });
  const rotation = certificateRotation.rules.map((rule) => unless(certManager, { ...rule }));
  return [
    { apiVersion: "v1", kind: "ServiceAccount" },
    {
      apiVersion,
      kind: "ClusterRole",
      rules: [...features.flatMap(({ rules }) => rules.map((rule) => ({ ...rule }))), ...rotation],
    },
    bind("ClusterRole", serverName),
    { ...bind("ClusterRole", "system:auth-delegator"), metadata: { name: "cozystack:system:auth-delegator" } },
    {
      ...bind("Role", "extension-apiserver-authentication-reader"),
      metadata: { name: `${serverName}-auth-reader`, namespace: "kube-system" },
    },
  ];
}
