/** The pods of a Database: its server, and the Jobs that run the scripts of this folder. */
import type { JobSpec } from "../imports/batch-v1.ts";
import type { Container, PodSpec } from "../imports/core-v1.ts";
import { restricted } from "../lib/restricted.ts";
import close from "./close.sh";
import connect from "./connect.sh";
import dump from "./dump.sh";
import restore from "./restore.sh";

/** The Service and the Secret of a server both have its name. */
type Server = { readonly name: string; readonly image: string };

const postgresUser = 999;

function podOf(container: Container): PodSpec {
  return {
    automountServiceAccountToken: false,
    securityContext: { fsGroup: postgresUser, fsGroupChangePolicy: "OnRootMismatch" },
    containers: [{ ...container, securityContext: restricted(postgresUser) }],
  };
}

export function serverPod({ name, image }: Server, memory: string): PodSpec {
  const isUp = "pg_isready -q -h 127.0.0.1 -U app";
  // The image sets the password only on an empty disk. The startup probe sets it at each start, so a ready server accepts it.
  const setPassword = `echo "alter role app password :'new'" | psql -U app -v ON_ERROR_STOP=1 -v new="$POSTGRES_PASSWORD" postgres`;
  return podOf({
    name: "postgres",
    image,
    ports: [{ name: "postgres", containerPort: 5432 }],
    env: [
      { name: "POSTGRES_USER", value: "app" },
      { name: "POSTGRES_PASSWORD", valueFrom: { secretKeyRef: { name, key: "PGPASSWORD" } } },
      { name: "PGDATA", value: "/data/postgres" },
    ],
    volumeMounts: [{ name: "data", mountPath: "/data" }],
    // Recovery from a crash may take an hour before the kubelet gives up.
    startupProbe: {
      exec: { command: ["sh", "-c", `${isUp} && ${setPassword}`] },
      periodSeconds: 2,
      timeoutSeconds: 10,
      failureThreshold: 1800,
    },
    readinessProbe: { exec: { command: isUp.split(" ") }, periodSeconds: 5, timeoutSeconds: 5 },
    resources: { requests: { cpu: "100m", memory } },
  });
}

function jobOf({ name, image }: Server, claimName: string, script: string, variables: Record<string, string>): JobSpec {
  const pod = podOf({
    name: "client",
    image,
    command: ["sh", "-euc", connect + script],
    env: Object.entries({ PGHOST: name, PGUSER: "app", ...variables }).map(([name, value]) => ({ name, value })),
    envFrom: [{ secretRef: { name } }],
    volumeMounts: [{ name: "dumps", mountPath: "/dumps" }],
    resources: { requests: { cpu: "50m", memory: "64Mi" } },
  });
  const volumes = [{ name: "dumps", persistentVolumeClaim: { claimName } }];
  return { backoffLimit: 2, template: { spec: { ...pod, restartPolicy: "Never", volumes } } };
}

export const dumpJob = (server: Server, claim: string, keep: number): JobSpec =>
  jobOf(server, claim, dump, { LABEL: "scheduled", KEEP: `${keep}` });

export const lastDumpJob = (server: Server, claim: string): JobSpec =>
  jobOf(server, claim, close + dump, { LABEL: "last" });

export const restoreJob = (server: Server, claim: string, file = ""): JobSpec => ({
  ...jobOf(server, claim, restore, { CLAIM: claim, FILE: file }),
  ttlSecondsAfterFinished: 3600, // until the Job is gone, its pod prevents the deletion of the claim
});
