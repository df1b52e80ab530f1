/** The changes that go to five different Sites, with the starter's own timings and Prometheus. The lists are model-labelled. */
import type { Change } from "./changes.ts";
import { config, database, type Edit, inWebContainer, serverSetting, site, webApp } from "./edits.ts";

export interface TimedChange extends Change {
  /** How many of the four waves it is expected to reach, so that the longest rows can begin first. */
  readonly waves: number;
  /** How many tenants a harmful change harms. With fewer, something other than its fault has stopped it. */
  readonly harms?: number;
  /** Why no return mends the harmed tenants. Without it, each must be served again within three minutes. */
  readonly staysDown?: string;
}

const renamedService: readonly Edit[] = [
  [webApp, '"service", {\n      metadata,', '"service", { metadata: { labels, name: name + "-web" },'],
  [webApp, "`, spec.env)", "-web`, spec.env)"],
  [webApp, "service: name, path", 'service: name + "-web", path'],
  [webApp, "service: name, port", 'service: name + "-web", port'],
];

export const harmfulChanges: readonly TimedChange[] = [
  {
    title: "Web containers may no longer write to their file system",
    waves: 3,
    harms: 1,
    edits: [inWebContainer("securityContext: { readOnlyRootFilesystem: true }")],
  },
  {
    title: "The default of the field restricted becomes true",
    waves: 0,
    harms: 0,
    edits: [["kinds/specs/web-app.ts", "default(false)", "default(true)"]],
  },
  {
    title: "PostgreSQL allows fewer connections",
    waves: 4,
    harms: 2,
    edits: [serverSetting("max_connections=6")],
  },
  {
    title: "Statements may take only half a second",
    waves: 4,
    harms: 2,
    edits: [serverSetting("statement_timeout=500")],
  },
  {
    title: "Every Database runs PostgreSQL 17",
    warns: "another major version",
    staysDown: "the way back gives its claim to another major version",
    waves: 3,
    harms: 1,
    edits: [[database, "{spec.version}", "{17}"]],
  },
  {
    title: "A new variable displaces the tenant's own",
    waves: 2,
    harms: 1,
    edits: [inWebContainer('env: withVariable("TZ", "UTC")')],
  },
  {
    title: "Web pods get a label, and are all replaced at once",
    warns: "Recreate",
    waves: 4,
    harms: 5,
    edits: [
      [webApp, "rollingUpdate: { maxUnavailable: 0 }", 'type: "Recreate"'],
      [webApp, "metadata: { labels }", 'metadata: { labels: { ...labels, tier: "web" } }'],
    ],
  },
  { title: "The Ingress misses the Service's new name", waves: 1, harms: 1, edits: renamedService },
  {
    title: "The address of the Cache has a wrong port",
    waves: 3,
    harms: 1,
    staysDown: "the migration has run with the new address",
    edits: [[site, "{cachePort}", "{cachePort + 1}"]],
  },
  {
    title: "Transactions are read-only by default",
    waves: 1,
    harms: 1,
    edits: [serverSetting("default_transaction_read_only=on")],
  },
  {
    title: "PostgreSQL runs as another user",
    waves: 1,
    harms: 1,
    edits: [[database, "postgresUser = 999", "postgresUser = 1000"]],
  },
  {
    title: "PostgreSQL comes from a mirror that lacks it",
    warns: "another repository",
    staysDown: "the way back gives its claim to an image of another repository",
    waves: 1,
    harms: 1,
    edits: [[config, "# mirrors:", "mirrors: { docker.io: mirror.invalid } #"]],
  },
  {
    title: "A shell around the migration loses its quotes",
    waves: 1,
    harms: 0,
    edits: [[site, "command: migrate", 'command: ["sh", "-c", migrate.join(" ")]']],
  },
  {
    title: "A liveness probe ends pods that start slowly",
    waves: 3,
    harms: 0,
    edits: [
      inWebContainer("livenessProbe: { tcpSocket: { port }, periodSeconds: 2, terminationGracePeriodSeconds: 1 }"),
    ],
  },
  {
    title: "The database's address has the cluster's domain, but no namespace",
    waves: 1,
    harms: 1,
    edits: [[database, ":5432/app", ".svc.cluster.local:5432/app"]],
  },
];

export const goodChanges: readonly TimedChange[] = [
  {
    title: "The Service gets a new name everywhere",
    waves: 4,
    edits: [...renamedService, [webApp, "service: { name,", 'service: { name: name + "-web",']],
  },
  {
    title: "The Service's port gets a new name and number everywhere",
    waves: 4,
    edits: [
      [webApp, '}, "http"]', '}, "web"]'],
      [webApp, "port: 80,", "port: 8000,"],
      [webApp, "`, spec.env)", ":8000`, spec.env)"],
      [webApp, "service: name, path", 'service: name + ":8000", path'],
    ],
  },
  { title: "PostgreSQL restarts for a setting", waves: 4, edits: [serverSetting("work_mem=8MB")] },
  {
    title: "Every WebApp gets an autoscaler",
    waves: 4,
    edits: [[webApp, "replicas, maxReplicas,", "replicas, maxReplicas = 5,"]],
  },
  {
    title: "A verification gets another name",
    waves: 1,
    edits: [
      [webApp, 'chart, "request"', 'chart, "page"'],
      [webApp, "-http`", "-page`"],
    ],
  },
  {
    title: "Every host gets www. on purpose",
    waves: 4,
    hostPrefix: "www.",
    edits: [[site, "...webSettings, env,", '...webSettings, host: "www." + spec.host, env,']],
  },
];
