import { defineKind, need } from "slipway/kinds";
import * as z from "zod";
import expire from "./expire.sh";
import { Deployment } from "./imports/apps-v1.ts";
import { CronJob } from "./imports/batch-v1.ts";
import { Namespace, type PodSpec, Service, ServiceAccount } from "./imports/core-v1.ts";
import { ClusterRole, ClusterRoleBinding } from "./imports/rbac-v1.ts";

const curl = "docker.io/curlimages/curl:8.14.1";
const deletePreviews = { apiGroups: ["acme.example"], resources: ["previews"], verbs: ["delete"] };

export default defineKind({
  apiVersion: "acme.example/v1",
  kind: "Preview",
  scope: "Cluster",
  name: z.string().regex(/^[-a-z0-9]{1,40}$/),
  spec: z.object({
    image: z.string().describe("The pull request's image, which serves HTTP on port 8080."),
    hours: z.int().min(0).max(720).default(72).describe("How long the preview lives, counted from its creation."),
  }),
  status: z.object({ url: z.string(), expires: z.string() }),
  creates: [Namespace, Deployment, Service, ServiceAccount, ClusterRole, ClusterRoleBinding, CronJob],
  // The kind can grant only a right that it has.
  rules: [deletePreviews],

  render(chart, { name, spec, observed }) {
    const namespace = `preview-${name}`;
    // With this annotation, deleting the Preview deletes the Namespace and all that is in it.
    const annotations = { "slipway/prune": "true" };
    const home = new Namespace(chart, "namespace", { metadata: { name: namespace, annotations } });
    const created = need(observed(home)?.metadata.creationTimestamp, "its Namespace");
    const expires = new Date(Date.parse(created) + spec.hours * 3_600_000);

    const labels = { "app.kubernetes.io/name": "web" };
    const containers = [{ name: "web", image: spec.image, readinessProbe: { httpGet: { port: 8080 } } }];
    new Deployment(chart, "web", {
      metadata: { name: "web", namespace },
      spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } },
    });
    new Service(chart, "service", {
      metadata: { name: "web", namespace },
      spec: { selector: labels, ports: [{ port: 80, targetPort: 8080 }] },
    });

    // A render has no clock, so a CronJob watches the time. Its account may delete this one Preview.
    const expiry = { name: "expiry", namespace };
    const role = { name: `${namespace}-expiry` };
    new ServiceAccount(chart, "account", { metadata: expiry });
    new ClusterRole(chart, "role", { metadata: role, rules: [{ ...deletePreviews, resourceNames: [name] }] });
    new ClusterRoleBinding(chart, "binding", {
      metadata: role,
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", ...role },
      subjects: [{ kind: "ServiceAccount", ...expiry }],
    });
    const env = [
      { name: "PREVIEW", value: name },
      { name: "EXPIRES", value: String(expires.getTime() / 1000) },
    ];
    const pod: PodSpec = {
      serviceAccountName: expiry.name,
      restartPolicy: "Never",
      containers: [{ name: "expire", image: curl, command: ["sh", "-c", expire], env }],
    };
    new CronJob(chart, "expiry", {
      metadata: expiry,
      spec: { schedule: "@hourly", jobTemplate: { spec: { activeDeadlineSeconds: 600, template: { spec: pod } } } },
    });
    return { url: `http://web.${namespace}`, expires: expires.toISOString() };
  },
});
