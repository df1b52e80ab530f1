import { ApiObject, type ApiObjectProps, type App, Chart } from "@slipway/core";
import { controllerName, controllerObjects, kindsNamespace } from "@slipway/kinds/definitions";
import type { JsonObject } from "@slipway/objects";

interface ControllerChartProps {
  readonly image: string;
  readonly replicas: number;
  /** `false` if Helm creates the namespace. @default true */
  readonly hasNamespace?: boolean;
}

const port = 9440;
const labels = { app: controllerName };
const metadata = { namespace: kindsNamespace, name: controllerName, labels };

/** Everything that `slipway controller` needs to run in a cluster. */
export class ControllerChart extends Chart {
  constructor(scope: App, id: string, props: ControllerChartProps) {
    super(scope, id);
    const budget: ApiObjectProps = {
      apiVersion: "policy/v1",
      kind: "PodDisruptionBudget",
      metadata,
      spec: { maxUnavailable: 1, selector: { matchLabels: labels } },
    };
    const shared = controllerObjects as unknown as readonly ApiObjectProps[]; // the same, but not read-only
    for (const object of [...shared, deployment(props), budget]) {
      if (object.kind === "Namespace" && props.hasNamespace === false) continue;
      // Uninstalling these would delete the users' definitions, with their revisions and accounts.
      const isKept = object.kind === "CustomResourceDefinition" || object.kind === "Namespace";
      const annotations = { ...object.metadata?.annotations, "helm.sh/resource-policy": "keep" };
      new ApiObject(this, object.kind, { ...object, metadata: { ...object.metadata, ...(isKept && { annotations }) } });
    }
  }
}

function deployment({ image, replicas }: ControllerChartProps): ApiObjectProps {
  const probe = (path: string): JsonObject => ({ httpGet: { path, port: "metrics" }, timeoutSeconds: 5 });
  const container = {
    name: "controller",
    image,
    // The image's entry point is `slipway serve`.
    command: ["node", "/slipway/node_modules/slipway/packages/cli/dist/bin.js", "controller"],
    args: ["--bind-address=$(POD_IP)", `--port=${port}`],
    env: [{ name: "POD_IP", valueFrom: { fieldRef: { fieldPath: "status.podIP" } } }],
    ports: [{ name: "metrics", containerPort: port }],
    readinessProbe: { ...probe("/readyz"), periodSeconds: 5 },
    livenessProbe: { ...probe("/healthz"), periodSeconds: 10, failureThreshold: 6 },
    resources: { requests: { cpu: "100m", memory: "256Mi" }, limits: { memory: "1Gi" } },
    securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: ["ALL"] } },
    volumeMounts: [{ name: "tmp", mountPath: "/tmp" }],
  };
  const spread = {
    maxSkew: 1,
    topologyKey: "kubernetes.io/hostname",
    whenUnsatisfiable: "ScheduleAnyway",
    labelSelector: { matchLabels: labels },
  };
  const pod = {
    serviceAccountName: controllerName,
    securityContext: { runAsNonRoot: true, runAsUser: 1000, seccompProfile: { type: "RuntimeDefault" } },
    topologySpreadConstraints: [spread],
    containers: [container],
    // Helm reads the charts of kinds from files.
    volumes: [{ name: "tmp", emptyDir: { sizeLimit: "256Mi" } }],
  };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata,
    spec: { replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod } },
  };
}
