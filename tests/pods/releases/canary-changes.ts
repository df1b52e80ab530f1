/** The changes that go to a canary and three tenants, with the starter's own stages and timings. The lists are model-labelled. */
import type { Change } from "./changes.ts";
import { config, database, type Edit, inWebContainer, postgres, serverSetting, webApp } from "./edits.ts";

export interface CanaryChange extends Change {
  /** About how long its trial takes, so that the longest can begin first. */
  readonly minutes: number;
  /** Whether the manual promises that every tenant is served again without a command. */
  readonly leavesNobodyDown?: boolean;
}

const probe =
  "readinessProbe: { ...(path ? { httpGet: { path, port } } : { tcpSocket: { port } }), periodSeconds: 3 },";
const locking = "psql -c 'begin; lock table rows; select pg_sleep(40); commit'";

export const canaryChanges: readonly CanaryChange[] = [
  {
    title: "The database asks for 128Gi of memory, where 128Mi was meant",
    minutes: 15,
    edits: [[config, "databaseMemory: 128Mi", "databaseMemory: 128Gi"]],
  },
  {
    title: "Web containers may use only 128Mi of memory",
    minutes: 20,
    hidesSeconds: 130,
    edits: [inWebContainer('resources: { limits: { memory: "128Mi" } }')],
  },
  {
    title: "Web pods lose their readiness probe",
    warns: "loses the readiness probe",
    minutes: 16,
    edits: [[webApp, probe, ""]],
  },
  {
    title: "Web pods lose preStop, and get one second to end",
    minutes: 16,
    edits: [
      [webApp, "lifecycle: { preStop: { sleep: { seconds: 10 } } },", ""],
      [webApp, "containers: [web],", "containers: [web], terminationGracePeriodSeconds: 1,"],
    ],
  },
  {
    title: "The helper for labels puts one more into every selector",
    warns: "only the new pods match",
    minutes: 17,
    edits: [["kinds/lib/labels.ts", "return { ", 'return { "app.kubernetes.io/part-of": "platform", ']],
  },
  {
    title: "The helper for restricted containers makes their file systems read-only",
    minutes: 6,
    edits: [["kinds/lib/restricted.ts", "runAsNonRoot: true,", "runAsNonRoot: true, readOnlyRootFilesystem: true,"]],
  },
  {
    title: "The database's Service gets a new name, which running pods do not learn",
    minutes: 17,
    edits: [
      [database, '"service", {\n      metadata,', '"service", { metadata: { labels, name: name + "-sql" },'],
      [database, ":5432/app", "-sql:5432/app"],
      [database, "loginJob(server, name)", 'loginJob(server, name + "-sql")'],
      [database, "{name}.$", "{name}-sql.$"],
      [postgres, "PGHOST: name,", 'PGHOST: name + "-sql",'],
    ],
  },
  {
    title: "The database's password gets another key in secret()",
    warns: "loses the value of secret",
    minutes: 17,
    edits: [[database, '? "password" :', '? "app-password" :']],
  },
  {
    title: "PostgreSQL closes sessions that are idle for five seconds",
    minutes: 19,
    hidesSeconds: 40,
    leavesNobodyDown: true,
    edits: [serverSetting("idle_session_timeout=5000")],
  },
  {
    title: "The Deployment loses its replicas, with or without an autoscaler",
    warns: "no longer sets replicas",
    minutes: 18,
    hidesSeconds: 40,
    leavesNobodyDown: true,
    edits: [[webApp, "spec: {\n        replicas,", "spec: {"]],
  },
  {
    title: "Ingresses accept only TLS, although the load balancer has ended it",
    minutes: 7,
    edits: [
      [config, "# ingressAnnotations:", 'ingressAnnotations: { traefik.ingress.kubernetes.io/router.tls: "true" } #'],
    ],
  },
  {
    title: "A job for the night, which locks the tables for 40 s, runs every two minutes",
    minutes: 20,
    hidesSeconds: 130,
    edits: [
      [
        postgres,
        "export const dumpJob",
        `export const upkeepJob = (server, dumps) => jobOf(server, dumps, "${locking}", {});\n\nexport const dumpJob`,
      ],
      [database, "import { dumpJob,", "import { upkeepJob, dumpJob,"],
      [
        database,
        "const backup =",
        `new CronJob(chart, "upkeep", {
          metadata: { labels, name: name + "-upkeep" },
          spec: { schedule: "*/2 * * * *", concurrencyPolicy: "Forbid", jobTemplate: { spec: upkeepJob(server, dumps) } },
        });
        const backup =`,
      ],
    ],
  },
];

const podName = '{ name: "POD_NAME", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } }';
const gracePeriod: Edit = [
  database,
  "spec: serverPod(server, dumps, config.databaseMemory),",
  "spec: { ...serverPod(server, dumps, config.databaseMemory), terminationGracePeriodSeconds: 120 },",
];

export const goodCanaryChanges: readonly CanaryChange[] = [
  {
    title: "Web pods can be scraped, containers learn their pod's name, and databases get 120 s to end",
    minutes: 18,
    edits: [
      [
        webApp,
        "metadata: { labels }, spec",
        'metadata: { labels, annotations: { "prometheus.io/scrape": "true" } }, spec',
      ],
      [webApp, "strategy: {", "revisionHistoryLimit: 3, strategy: {"],
      ["kinds/lib/container.ts", "env: spec.env,", `env: [${podName}, ...(spec.env ?? [])],`],
      [postgres, "{ ...container,", `{ ...container, env: [${podName}, ...container.env],`],
      gracePeriod,
    ],
  },
  {
    title: "Databases get 120 s to end, while Prometheus is out of reach for 100 s",
    minutes: 19,
    outageSeconds: 100,
    edits: [gracePeriod],
  },
];
