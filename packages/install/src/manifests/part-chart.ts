/** What the three parts have in common: the values of a workload, and the objects that use them. */
import type { JsonObject } from "@slipway/objects";
import { flag, list, type Schema, section, string, stringMap } from "../values/schema.ts";
import { Expression, type Fields, Items, type Labels, merged, type Template, value, when } from "./template.ts";

export interface PartChart {
  readonly name: string;
  /** The name of its Deployment. */
  readonly workload: string;
  /** Its description is that of the chart. */
  readonly schema: Schema;
  /** Whether an unknown value gets a warning instead of an error. */
  readonly ignoresUnknown?: boolean;
  /** Without the Namespace, which Helm creates itself. */
  readonly objects: () => readonly Template[];
  /** Pairs of values, of which the first needs the second. */
  readonly needs?: readonly (readonly [string, string])[];
  /** Actions of Helm that fit `$values` to the cluster, as `preparePart` does. */
  readonly prelude?: string;
  /** What Helm prints after an installation. */
  readonly notes?: string;
}

export const defaultReplicas = 2;

/** `slipway install` adds the namespace to the values. */
export const namespace: Expression = new Expression("$.Release.Namespace", (values) => values.namespace);

export const kept = { "helm.sh/resource-policy": "keep" } as const;

/** The image's entry point is `slipway serve`, so the other parts name the program. */
export const slipwayCommand = ["node", "/slipway/node_modules/slipway/packages/cli/dist/bin.js"] as const;

/** Every address of both families, because `kubectl port-forward` connects to the pod's loopback. */
export const bindEverywhere = "--bind-address=0.0.0.0";

/** `extraArgs` and `extraEnv` may refer to this variable. */
export const podAddress = { name: "POD_IP", valueFrom: { fieldRef: { fieldPath: "status.podIP" } } } as const;

interface WorkloadDefaults {
  readonly resources: JsonObject;
  readonly tolerations?: readonly JsonObject[];
  readonly affinity?: JsonObject;
}

export function workloadValues(app: string, defaults: WorkloadDefaults): Readonly<Record<string, Schema>> {
  const map: Schema = { type: "object" };
  const [node, zone] = ["kubernetes.io/hostname", "topology.kubernetes.io/zone"];
  const labelSelector = { matchLabels: { app } };
  const spread = [node, zone].map((topologyKey) => ({
    maxSkew: 1,
    topologyKey,
    whenUnsatisfiable: "ScheduleAnyway",
    labelSelector,
  }));
  // The scheduler applies no constraint to a node without a zone, so this keeps the pods apart there.
  const apart = { weight: 100, podAffinityTerm: { topologyKey: node, labelSelector } };
  const podAntiAffinity = { preferredDuringSchedulingIgnoredDuringExecution: [apart] };
  const affinities = { nodeAffinity: map, podAffinity: map, podAntiAffinity: map };
  return {
    image: string("The image, with its tag or digest.", { pattern: "^\\S*$", title: "a name without spaces" }),
    imagePullPolicy: string("When the image is pulled.", {
      pattern: "^(|Always|IfNotPresent|Never)$",
      title: "Always, IfNotPresent or Never",
    }),
    imagePullSecrets: list("Such as [{ name: registry }].", section("A Secret.", { name: { type: "string" } })),
    replicas: {
      type: "integer",
      description: "The number of pods.",
      minimum: 0,
      maximum: 999,
      default: defaultReplicas,
    },
    resources: {
      ...section("Those of the container.", { requests: map, limits: map }),
      default: defaults.resources,
    },
    nodeSelector: stringMap("The labels of the nodes on which the pods may run."),
    tolerations: list("The taints that the pods accept.", map, defaults.tolerations),
    affinity: { ...section("As in a pod.", affinities), default: { podAntiAffinity, ...defaults.affinity } },
    topologySpreadConstraints: list("As in a pod.", map, spread),
    priorityClassName: string("The PriorityClass of the pods."),
    podSecurityContext: {
      ...map,
      description: "The pods run under any user id.",
      default: { runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } },
    },
    commonLabels: stringMap("Labels of all objects, and of the pods."),
    commonAnnotations: stringMap("Annotations of all objects."),
    podLabels: stringMap("Labels of the pods."),
    podAnnotations: stringMap("Annotations of the pods."),
    extraArgs: list("More flags of the command.", { type: "string" }),
    extraEnv: list("More environment variables, as in a container.", map),
    global: { ...map, description: "Helm passes this to a subchart. It is not used." },
  };
}

/** The values that turn on an object of the Prometheus Operator. */
export function monitoringValues(description: string): Schema {
  return section(description, {
    enabled: flag("It needs the Prometheus Operator."),
    labels: stringMap("The labels by which your Prometheus selects it."),
  });
}

export type Manifest = Fields & { readonly apiVersion: string; readonly kind: string; readonly metadata?: Metadata };

type Metadata = {
  readonly name?: string | Expression;
  readonly namespace?: string | Expression;
  readonly labels?: Labels;
  readonly annotations?: Labels;
};

/** Adds the common labels and annotations. An object's own ones win, because selectors depend on them. */
export function manifest({ apiVersion, kind, metadata, ...content }: Manifest): Fields {
  const labels = when(merged(value("commonLabels"), metadata?.labels));
  const annotations = when(merged(value("commonAnnotations"), metadata?.annotations));
  return { apiVersion, kind, metadata: { ...metadata, labels, annotations }, ...content };
}

/** A namespaced object that is named and labelled after its part. */
export function manifestOf(app: string, object: Manifest): Fields {
  const labels = merged(object.metadata?.labels, { app });
  return manifest({ ...object, metadata: { name: app, namespace, ...object.metadata, labels } });
}

interface Workload {
  readonly pod: Fields;
  readonly container: Fields;
  readonly args: readonly Template[];
  readonly env?: readonly Template[];
  readonly annotations?: Labels;
}

export function deployment(app: string, { pod, container, args, env, annotations }: Workload): Fields {
  const given = (...names: string[]): Fields => Object.fromEntries(names.map((name) => [name, when(value(name))]));
  const main = {
    ...container,
    image: value("image"),
    args: [...args, new Items(value("extraArgs"))],
    env: env === undefined ? when(value("extraEnv")) : [...env, new Items(value("extraEnv"))],
    ...given("imagePullPolicy", "resources"),
    securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: ["ALL"] } },
  };
  const template = {
    metadata: {
      labels: merged(value("commonLabels"), value("podLabels"), { app }),
      annotations: when(merged(value("podAnnotations"), annotations)),
    },
    spec: {
      ...pod,
      ...given("imagePullSecrets", "priorityClassName"),
      ...given("nodeSelector", "tolerations", "affinity", "topologySpreadConstraints"),
      securityContext: when(value("podSecurityContext")),
      containers: [main],
    },
  };
  const spec = { replicas: value("replicas"), selector: { matchLabels: { app } }, template };
  return manifestOf(app, { apiVersion: "apps/v1", kind: "Deployment", spec });
}

/** By default, replicas that run but are not ready would block a drain. */
export function disruptionBudget(app: string): Fields {
  const spec = { maxUnavailable: 1, unhealthyPodEvictionPolicy: "AlwaysAllow", selector: { matchLabels: { app } } };
  return manifestOf(app, { apiVersion: "policy/v1", kind: "PodDisruptionBudget", spec });
}

export function serviceMonitor(app: string, endpoint: Fields): Template {
  const monitor = manifestOf(app, {
    apiVersion: "monitoring.coreos.com/v1",
    kind: "ServiceMonitor",
    metadata: { labels: value("serviceMonitor.labels") },
    spec: { selector: { matchLabels: { app } }, endpoints: [endpoint] },
  });
  return when(value("serviceMonitor.enabled"), monitor);
}
