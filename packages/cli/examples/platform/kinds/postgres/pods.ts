/** The pods of a Database: its server, and the Jobs that run the scripts of this folder. */
import type { JobSpec } from "../imports/batch-v1.ts";
import type { Container, PodSpec, Volume } from "../imports/core-v1.ts";
import { jobSpecOf } from "../lib/job-spec.ts";
import { type Labels, labelsOf } from "../lib/labels.ts";
import { restricted } from "../lib/restricted.ts";
import close from "./close.sh";
import connect from "./connect.sh";
import dump from "./dump.sh";
import restore from "./restore.sh";
import setUp from "./set-up.sh";

/** The Service and the Secret of a server both have its name. */
type Server = {
  readonly name: string;
  readonly jobLabels: Labels;
  readonly image: string;
  readonly user: number | undefined;
  /** The Jobs share it with their server, so that they never preempt it. */
  readonly priorityClassName?: string | undefined;
};

/** Whatever a tenant has configured, the platform's own sessions can write, and leave no password in the server's log. */
const PGOPTIONS = "-c default_transaction_read_only=off -c log_statement=none -c log_min_error_statement=panic";

/** PostgreSQL gets its settings as arguments. They are not stored in the data, so an undo takes them back. */
const settings = [
  // A statement and its locks end with its client, such as a migration whose Job is deleted. A lost node is noticed within two minutes.
  "client_connection_check_interval=2000",
  "tcp_keepalives_idle=60",
  "tcp_keepalives_interval=5",
];

export const serverLabels = (name: string): Labels => labelsOf("database", name);

/** A claim for dumps, and the server that mounts it, if there is one. */
export type Dumps = { readonly claimName: string; readonly server: string | undefined };

function podOf({ user, priorityClassName }: Server, volumes: Volume[], container: Container): PodSpec {
  return {
    priorityClassName,
    automountServiceAccountToken: false,
    securityContext: { fsGroup: user, fsGroupChangePolicy: "OnRootMismatch" },
    containers: [{ ...container, securityContext: restricted(user) }],
    volumes,
  };
}

const volumeOf = ({ claimName }: Dumps): Volume => ({ name: "dumps", persistentVolumeClaim: { claimName } });

export function serverPod(server: Server, dumps: Dumps, memory: string): PodSpec {
  const { name, image } = server;
  const isUp = "pg_isready -q -h 127.0.0.1 -U app";
  // The startup probe sets the server up, so a ready server accepts its password.
  const startUp = `${isUp}\nexport PGOPTIONS="${PGOPTIONS}"\n${setUp}`;
  const sharedMemory = { name: "shm", emptyDir: { medium: "Memory" } }; // parallel queries need more than the usual 64 MB
  return podOf(server, [sharedMemory, volumeOf(dumps)], {
    name: "postgres",
    image,
    args: settings.flatMap((setting) => ["-c", setting]),
    ports: [{ name: "postgres", containerPort: 5432 }],
    env: [
      { name: "POSTGRES_USER", value: "app" },
      { name: "POSTGRES_PASSWORD", valueFrom: { secretKeyRef: { name, key: "PGPASSWORD" } } },
      { name: "PGDATA", value: "/data/postgres" },
    ],
    volumeMounts: [
      { name: "data", mountPath: "/data" },
      { name: "shm", mountPath: "/dev/shm" },
      // A tool that copies files, such as Velero, reads only the volumes of running pods.
      { name: "dumps", mountPath: "/dumps", readOnly: true },
    ],
    // Recovery from a crash may take an hour before the kubelet gives up.
    startupProbe: {
      exec: { command: ["sh", "-ec", startUp, "sh", settings.join("\n")] },
      periodSeconds: 2,
      timeoutSeconds: 10,
      failureThreshold: 1800,
    },
    readinessProbe: { exec: { command: isUp.split(" ") }, periodSeconds: 5, timeoutSeconds: 5 },
    resources: { requests: { cpu: "100m", memory } },
  });
}

function jobOf(server: Server, dumps: Dumps, script: string, variables: Record<string, string>): JobSpec {
  const { name, image } = server;
  const env = { PGHOST: name, PGUSER: "app", PGOPTIONS, CLAIM: dumps.claimName, ...variables };
  const pod = podOf(server, [volumeOf(dumps)], {
    name: "client",
    image,
    command: ["sh", "-euc", connect + script],
    env: Object.entries(env).map(([name, value]) => ({ name, value })),
    envFrom: [{ secretRef: { name } }],
    volumeMounts: [{ name: "dumps", mountPath: "/dumps" }],
    resources: { requests: { cpu: "50m", memory: "64Mi" } },
  });
  if (dumps.server === undefined) return jobSpecOf(server.jobLabels, 2, pod);
  // Only one node can mount the claim.
  const beside = { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: serverLabels(dumps.server) } };
  return jobSpecOf(server.jobLabels, 2, {
    ...pod,
    affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [beside] } },
  });
}

export const dumpJob = (server: Server, dumps: Dumps, label: "scheduled" | "requested", keep: number): JobSpec => ({
  ...jobOf(server, dumps, dump, { LABEL: label, KEEP: `${keep}` }),
  activeDeadlineSeconds: 12 * 3600, // a Job that hangs would hold up all later ones
});

export const lastDumpJob = (server: Server, dumps: Dumps): JobSpec =>
  jobOf(server, dumps, close + dump, { LABEL: "last" });

export const restoreJob = (server: Server, dumps: Dumps, file = ""): JobSpec => ({
  ...jobOf(server, dumps, restore, { FILE: file }),
  ttlSecondsAfterFinished: 3600, // until the Job is gone, its pod prevents the deletion of the claim
});
