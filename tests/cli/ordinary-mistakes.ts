/** A sound kind, and twenty mistakes in it. The list is model-labelled: a model wrote it from the tutorial, without seeing the checks. */

export const soundKind = `import { defineKind, need } from "slipway/kinds";
import * as z from "zod";
import { Deployment } from "../imports/apps-v1.ts";
import { ConfigMap, Secret, Service } from "../imports/core-v1.ts";

export default defineKind({
  apiVersion: "acme.example/v1",
  kind: "Api",
  name: z.string().regex(/^[a-z][-a-z0-9]*$/).max(63),
  spec: z.object({
    image: z.string().describe("The container image to run."),
    replicas: z.int().min(1).max(20).default(2),
    port: z.int().min(1).max(65535).default(8080),
    logging: z.object({ level: z.enum(["info", "debug"]) }).optional(),
  }),
  status: z.object({ address: z.string().optional(), team: z.string().optional(), available: z.int().optional() }),
  columns: { Team: ".status.team" },
  creates: [Deployment, Service, Secret],
  reads: [ConfigMap],
  rollout: { minReadySeconds: 30 },
  render(chart, { name, spec, secret, observed, lookup }) {
    const labels = { app: name };
    const metadata = { name, labels };
    const team = need(lookup(ConfigMap, "team")?.data?.name, "the ConfigMap team");
    new Secret(chart, "keys", { metadata, stringData: { COOKIE_KEY: secret("cookie") } });
    const container = {
      name: "web",
      image: spec.image,
      ports: [{ name: "http", containerPort: spec.port }],
      env: [
        { name: "PORT", value: String(spec.port) },
        { name: "TEAM", value: team },
        { name: "LOG_LEVEL", value: spec.logging?.level ?? "info" },
        { name: "COOKIE_KEY", valueFrom: { secretKeyRef: { name, key: "COOKIE_KEY" } } },
      ],
      resources: { requests: { cpu: "100m", memory: "128Mi" }, limits: { memory: "256Mi" } },
      volumeMounts: [{ name: "cache", mountPath: "/cache" }],
      readinessProbe: { httpGet: { path: "/healthz", port: "http" } },
      lifecycle: { preStop: { sleep: { seconds: 5 } } },
    };
    const deployment = new Deployment(chart, "web", {
      metadata,
      spec: {
        replicas: spec.replicas,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers: [container], volumes: [{ name: "cache", emptyDir: {} }] } },
      },
    });
    const service = new Service(chart, "service", { metadata, spec: { selector: labels, ports: [{ port: 80, targetPort: "http" }] } });
    return { address: observed(service)?.spec?.clusterIP, team, available: observed(deployment)?.status?.availableReplicas };
  },
});
`;

/** Each mistake replaces one text. Its message must name the `line` and match `says`. */
export const mistakes: readonly (readonly [cause: string, from: string, to: string, line: number, says: RegExp])[] = [
  [
    "Secret is missing from creates",
    "[Deployment, Service, Secret]",
    "[Deployment, Service]",
    25,
    /secrets.* to creates/,
  ],
  ["ConfigMap is looked up but is not in reads", "reads: [ConfigMap],", "", 24, /reads/],
  ["typo in a spec field", "replicas: spec.replicas", "replicas: spec.replica", 44, /'replica' does not exist/],
  ["an env value is a number", "String(spec.port)", "spec.port", 46, /'number' is not assignable to type 'string'/],
  ["render is async", "render(chart,", "async render(chart,", 21, /async/],
  ["typo in an optional status field", "return { address:", "return { adress:", 50, /adress/],
  ["a status field has the wrong type", "?.status?.availableReplicas", "?.status", 21, /status.available must be/],
  ["the lookup may find nothing", '"team")?.data?.name', '"team").data.name', 24, /possibly 'undefined'/],
  [
    "the child does not exist at the first render",
    "observed(service)?.spec?.clusterIP",
    "observed(service)!.spec!.clusterIP",
    50,
    /'spec' of undefined/,
  ],
  [
    "the selector does not match the pod labels",
    "matchLabels: labels",
    "matchLabels: { name }",
    41,
    /selector.* does not select the pods/,
  ],
  ["the Service selects no pod", "selector: labels,", `selector: { app: \`\${name}-web\` },`, 49, /selector/],
  ["no container port has that name", 'targetPort: "http"', 'targetPort: "web"', 49, /port named "web"/],
  [
    "plain text in the data of a Secret",
    'stringData: { COOKIE_KEY: secret("cookie") }',
    'data: { COOKIE_KEY: secret("cookie"), USER: "api-user" }',
    25,
    /base64/,
  ],
  ["the Secret has no such key", 'key: "COOKIE_KEY"', 'key: "cookie"', 41, /no key "cookie"/],
  ["two children have one id", 'new Service(chart, "service"', 'new Service(chart, "web"', 49, /already .*'web'/],
  ["not a quantity", '"256Mi"', '"256MB"', 41, /256MB/],
  [
    "typo in a field of a container that is held in a variable",
    "readinessProbe:",
    "readynessProbe:",
    41,
    /readynessProbe/,
  ],
  ["apiVersion has no version", '"acme.example/v1"', '"acme.example"', 7, /apiVersion/],
  ["the column names no field", '".status.team"', '".status.teamName"', 17, /no field .status.teamName/],
  ["a random value in render", 'secret("cookie")', "Math.random().toString(36)", 25, /Math.random is not available/],
];
