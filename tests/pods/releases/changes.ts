/** Changes to the starter platform, as plain data. The lists are model-labelled. docs/reference/what-a-release-catches.md has the outcomes. */

import { config, database, type Edit, inWebContainer, postgres, serverSetting, site, webApp } from "./edits.ts";

export interface Change {
  readonly title: string;
  /** Made before the first revision is published. */
  readonly before?: readonly Edit[];
  /** Further fields of each Site. */
  readonly spec?: object;
  readonly edits?: readonly Edit[];
  readonly removes?: string;
  /** Further flags of `slipway apply`. */
  readonly flags?: readonly string[];
  /** The data of the ConfigMap `settings` in the namespace `default`, before and after. */
  readonly settings?: readonly [object, object];
  /** What the change puts before each host, if the visitors know of that. */
  readonly hostPrefix?: string;
  /** What `apply` has to say, so that no other error counts as a catch. */
  readonly says?: string | RegExp;
  /** Whether the plan refuses it, with the words of `says`. */
  readonly isRefused?: boolean;
  /** What the plan warns of, beside the restart of a single server. */
  readonly warns?: string | RegExp;
  /** Whether the fault may take minutes to show, so that no wait is shortened. */
  readonly isSlow?: boolean;
  /** For how long a harmed tenant may be served between its failures, if that is more than twenty seconds. */
  readonly hidesSeconds?: number;
  /** For how long Prometheus is out of reach, from when the first Site is verified after its move. The change must restart its database. */
  readonly outageSeconds?: number;
  /** Whether the manual lists it as a miss. Every other change must harm at most one tenant. */
  readonly isMissed?: boolean;
}

const failedVerification = /verify\.\S+ (has failed with the new revision|passed before the move)/;

const inWebPod = (field: string): Edit => [webApp, "...spreadOut(selector)", `...spreadOut(selector), ${field}`];
const webVariable = (name: string, value: string): Edit =>
  inWebContainer(`env: withVariable("${name}", ${value}, spec.env)`);
const sidecar = (script: string): Edit => [
  webApp,
  "containers: [web]",
  `containers: [web, { ...containerOf("agent", spec), command: ["sh", "-c", "${script}"] }]`,
];
const afterMigration = (statement: string): Edit => [
  site,
  "command: migrate",
  `command: ["sh", "-c", '"$@" && psql "$DATABASE_URL" -c "${statement}"', "sh", ...migrate]`,
];

export const badChanges: readonly Change[] = [
  {
    title: "Web pods demand TLS from a database that has none",
    says: failedVerification,
    edits: [webVariable("PGSSLMODE", '"require"')],
  },
  {
    title: "Web pods get too little memory to start",
    says: "StartError",
    edits: [inWebContainer('resources: { limits: { memory: "64Ki" } }')],
  },
  {
    title: "A new sidecar exits after a minute",
    says: /did not recover|CrashLoopBackOff/,
    edits: [sidecar("sleep 60; exit 1")],
    isSlow: true,
  },
  {
    title: "The Service leads to a port where nothing listens",
    warns: "targetPort 8081",
    says: failedVerification,
    edits: [[webApp, "targetPort: port", "targetPort: 8081"]],
  },
  {
    title: "The Ingress matches only the front page",
    says: failedVerification,
    edits: [[webApp, '"Prefix"', '"Exact"']],
  },
  {
    title: "The Ingress gets a class that the cluster lacks",
    warns: "IngressClass nginx does not exist",
    says: failedVerification,
    edits: [[config, "# ingressClassName: traefik", "ingressClassName: nginx"]],
  },
  {
    title: "Production is given the config of staging",
    isRefused: true,
    says: "contradicts --env",
    flags: ["--config=environments/staging.yaml"],
  },
  {
    title: "The default of the field port becomes 80",
    says: "default of spec.port",
    edits: [["kinds/specs/web-app.ts", "default(8080)", "default(80)"]],
  },
  {
    title: "Somebody spoils a ConfigMap that every render reads",
    before: [
      [webApp, "reads: [", 'reads: [{ resource: "configmaps", namespace: "default" }, '],
      [webApp, "render(chart, {", "render(chart, { lookup,"],
      webVariable("PGSSLMODE", 'lookup("configmaps", "settings", "default").data.sslMode'),
    ],
    settings: [{ sslMode: "prefer" }, { sslMode: "require" }],
    isMissed: true,
    isSlow: true,
  },
  {
    title: "A new step of every migration hides the tables",
    says: failedVerification,
    edits: [afterMigration("alter database app set search_path = platform")],
  },
  {
    title: "The database's address gets another key in its Secret",
    says: failedVerification,
    edits: [[database, "DATABASE_URL:", "POSTGRES_URL:"]],
  },
  {
    title: "WebApp may no longer create Services",
    isRefused: true,
    says: "must stay in `creates`",
    edits: [[webApp, "Budget, Service]", "Budget]"]],
  },
  {
    title: "Sites with several pods ask for nodes that do not exist",
    says: "Unschedulable",
    edits: [inWebPod('nodeSelector: replicas > 1 ? { pool: "large" } : undefined')],
  },
  { title: "The module of Database is deleted", isRefused: true, says: "no kind declares", removes: database },
  {
    title: "PostgreSQL is pointed at an empty folder of its disk",
    isRefused: true,
    says: "PGDATA",
    edits: [[postgres, '"/data/postgres"', '"/data/17"']],
  },
];

const annotated = (key: string, value: string): string =>
  `metadata: { ...metadata, annotations: { "traefik.ingress.kubernetes.io/${key}": "${value}" } },`;

/** These were written without knowledge of the verifications, and the verifications without knowledge of these. */
export const blindChanges: readonly Change[] = [
  {
    title: "The Service selects a label that no pod has",
    isRefused: true,
    says: "matches no pod",
    edits: [[webApp, "selector: labels, ports", 'selector: { ...labels, tier: "web" }, ports']],
  },
  {
    title: "The Ingress names a middleware that Traefik lacks",
    says: failedVerification,
    edits: [
      [webApp, '"ingress", {\n      metadata,', `"ingress", { ${annotated("router.middlewares", "compress@file")}`],
    ],
  },
  {
    title: "Traefik speaks HTTPS to pods that speak HTTP",
    says: failedVerification,
    edits: [[webApp, '"service", {\n      metadata,', `"service", { ${annotated("service.serversscheme", "https")}`]],
  },
  {
    title: "Web pods lose the cluster's DNS",
    says: failedVerification,
    edits: [inWebPod('dnsPolicy: "Default"')],
  },
  {
    title: "Site puts www. before every host",
    isMissed: true,
    edits: [[site, "...webSettings, env,", '...webSettings, host: spec.host && "www." + spec.host, env,']],
  },
  {
    title: "PostgreSQL listens only on localhost",
    says: failedVerification,
    // The cheaper probe of a trial would see this fault, and the starter's own does not.
    before: [[postgres, "tcpSocket: { port: 5432 }", 'exec: { command: isUp.split(" ") }']],
    edits: [serverSetting("listen_addresses=localhost")],
  },
  {
    title: "The database's claim template is renamed",
    isRefused: true,
    says: "would unmount the claim",
    edits: [
      [database, '{ name: "data" }', '{ name: "pgdata" }'],
      [postgres, '{ name: "data",', '{ name: "pgdata",'],
    ],
  },
  {
    title: "The database's address names the database postgres",
    says: failedVerification,
    edits: [[database, "5432/app", "5432/postgres"]],
  },
  {
    title: "Web pods get a liveness probe on a wrong port",
    says: /did not recover|CrashLoopBackOff/,
    edits: [inWebContainer("livenessProbe: { tcpSocket: { port: 8081 } }")],
    isSlow: true,
  },
  {
    title: "Scheduled dumps use the Job of the last dump, which locks clients out",
    says: "RolloutStopped",
    spec: { database: { dumps: { schedule: "*/2 * * * *" } } },
    edits: [[database, 'dumpJob(server, dumps, "scheduled", spec.dumps.keep)', "lastDumpJob(server, dumps)"]],
    isSlow: true,
  },
];

export const harmlessChanges: readonly Change[] = [
  { title: "Web pods get a new variable", edits: [webVariable("TZ", '"UTC"')] },
  {
    title: "Web pods get a generous memory limit",
    edits: [inWebContainer('resources: { limits: { memory: "128Mi" } }')],
  },
  { title: "A new sidecar keeps running", edits: [sidecar("trap exit TERM; sleep 1d & wait")] },
  {
    title: "The Service names its port by the right number, in Sites with a Cache and a smoke test",
    spec: { cache: {}, smokeTest: ["sh", "-c", 'wget -qO- "$URL/cgi-bin/count"'] },
    edits: [[webApp, "targetPort: port", "targetPort: spec.port"]],
  },
  { title: "The Ingress names the class that serves it", edits: [[config, "# ingressClassName", "ingressClassName"]] },
  {
    title: "The databases restart with more memory",
    edits: [[config, "databaseMemory: 128Mi", "databaseMemory: 192Mi"]],
  },
  {
    title: "The database's Secret gets a further key",
    edits: [[database, "PGPASSWORD: password,", 'PGPASSWORD: password, PGUSER: "app",']],
  },
  { title: "A new step of every migration gathers statistics", edits: [afterMigration("analyze")] },
  { title: "Dumps get another time zone", edits: [[database, "Etc/UTC", "Europe/Zurich"]] },
  {
    title: "A verification waits longer for its answer",
    edits: [["kinds/verify/request.sh", "--max-time 10", "--max-time 15"]],
  },
];
