/** An S3 server in a pod. Each tenant has a key that opens only the folder of its own name in the bucket `backups`. */
import type { RealNode } from "../node/node.ts";
import { images } from "./images.ts";

export const objectStoreEndpoint = "http://s3.object-store.svc:9000";

export function keyOf(tenant: string): Readonly<Record<"AWS_ACCESS_KEY_ID" | "AWS_SECRET_ACCESS_KEY", string>> {
  return { AWS_ACCESS_KEY_ID: tenant, AWS_SECRET_ACCESS_KEY: `secret-of-${tenant}` };
}

const policy = {
  Version: "2012-10-17",
  Statement: [
    { Effect: "Allow", Action: ["s3:ListBucket"], Resource: ["arn:aws:s3:::backups"] },
    { Effect: "Allow", Action: ["s3:*"], Resource: [`arn:aws:s3:::backups/\${aws:username}/*`] },
  ],
};

/** Its arguments are pairs of a key's id and secret. By default, MinIO would ask its makers for new versions. */
const script = `export MINIO_UPDATE=off MINIO_BROWSER=off
  minio server --quiet /tmp/data &
  echo "$POLICY" >/tmp/policy.json
  until mc mb --ignore-existing s3/backups && mc admin policy create s3 own /tmp/policy.json; do sleep 1; done
  while [ $# != 0 ]; do mc admin user add s3 "$1" "$2"; mc admin policy attach s3 own --user "$1"; shift 2; done
  touch /tmp/ready; wait`;

export function objectStoreObjects(tenants: readonly string[]): readonly object[] {
  const container = {
    name: "s3",
    image: images.s3,
    command: ["sh", "-ec", script, "sh", ...tenants.flatMap((name) => Object.values(keyOf(name)))],
    env: [
      { name: "POLICY", value: JSON.stringify(policy) },
      { name: "MC_HOST_s3", value: "http://minioadmin:minioadmin@127.0.0.1:9000" },
    ],
    startupProbe: {
      exec: { command: ["ls", "/tmp/ready"] },
      periodSeconds: 3,
      timeoutSeconds: 10,
      failureThreshold: 200,
    },
  };
  const labels = { app: "s3" };
  const metadata = { name: "s3", namespace: "object-store" };
  const template = { metadata: { labels }, spec: { containers: [container] } };
  return [
    { apiVersion: "v1", kind: "Namespace", metadata: { name: metadata.namespace } },
    { apiVersion: "apps/v1", kind: "Deployment", metadata, spec: { selector: { matchLabels: labels }, template } },
    { apiVersion: "v1", kind: "Service", metadata, spec: { selector: labels, ports: [{ port: 9000 }] } },
  ];
}

const inStore = 'kubectl exec -i -n object-store deployment/s3 -- sh -ec "$0"';

/** Writes the bucket to a file. A real store is outside the cluster, and this one outlasts its cluster in that way. */
export async function saveObjectStore(node: RealNode, file: string): Promise<void> {
  const pack = "mc mirror s3/backups /tmp/copy >&2; tar -c -C /tmp copy";
  await node.run(["sh", "-c", `${inStore} >"$1"`, pack, file]);
}

export async function loadObjectStore(node: RealNode, file: string): Promise<void> {
  const unpack = "tar -x -C /tmp; mc mirror /tmp/copy s3/backups";
  await node.run(["sh", "-c", `${inStore} <"$1"`, unpack, file]);
}
