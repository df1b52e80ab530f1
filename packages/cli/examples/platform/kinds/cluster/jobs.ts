/** The Jobs of a DatabaseCluster, which run the scripts of this folder on its primary. */
import type { StatefulSetProps } from "../imports/apps-v1.ts";
import type { JobSpec } from "../imports/batch-v1.ts";
import type { EnvVar, PodSpec } from "../imports/core-v1.ts";
import { jobSpecOf } from "../lib/job-spec.ts";
import type { Labels } from "../lib/labels.ts";
import { restricted } from "../lib/restricted.ts";
import check from "./check.sh";
import close from "./close.sh";
import connect from "./connect.sh";
import move from "./move.sh";

type Server = {
  readonly name: string;
  readonly jobLabels: Labels;
  readonly image: string;
  readonly user?: number | undefined;
};

/** The longest that a check may take. */
export const checkSeconds = 240;

const fromSecret = (name: string, key: string) => ({ secretKeyRef: { name, key } });

function podOf({ image, user }: Server, script: string, env: EnvVar[] = []): PodSpec {
  const resources = { requests: { cpu: "10m", memory: "32Mi" }, limits: { memory: "1Gi" } };
  const command = ["sh", "-euc", script];
  const containers = [{ name: "client", image, command, env, resources, securityContext: restricted(user) }];
  return { automountServiceAccountToken: false, containers };
}

function asSuperuser(server: Server, script: string, ...env: EnvVar[]): PodSpec {
  return podOf(server, connect + script, [
    { name: "PGHOST", value: `${server.name}-rw` },
    { name: "PGPASSWORD", valueFrom: fromSecret(`${server.name}-superuser`, "password") },
    ...env,
  ]);
}

export const imageJob = (server: Server): JobSpec => ({
  ...jobSpecOf(server.jobLabels, 0, podOf(server, "postgres --version")),
  activeDeadlineSeconds: checkSeconds,
});

// The plugin remembers an ObjectStore and its key for ten seconds, so an earlier check could pass with the former key.
export const checkJob = (server: Server): JobSpec => ({
  ...jobSpecOf(server.jobLabels, 0, asSuperuser(server, `sleep 12\n${check}`)),
  activeDeadlineSeconds: checkSeconds,
});

export const closeJob = (server: Server): JobSpec => jobSpecOf(server.jobLabels, 2, asSuperuser(server, close + check));

/** It runs in the image of the Database, because a pg_dump of an older patch release can write what no server accepts. */
export function moveJob(server: Server, database: string, source: StatefulSetProps | undefined): JobSpec {
  const { image = server.image, securityContext } = source?.spec?.template.spec?.containers[0] ?? {};
  const pod = asSuperuser(
    { ...server, image, user: securityContext?.runAsUser },
    move,
    { name: "SOURCE", value: database },
    { name: "SOURCE_PASSWORD", valueFrom: fromSecret(database, "PGPASSWORD") },
  );
  // The script ends with this code when it has left the Database open. After any other failure, another pod goes on.
  return jobSpecOf(server.jobLabels, 6, pod, { action: "FailJob", onExitCodes: { operator: "In", values: [42] } });
}
