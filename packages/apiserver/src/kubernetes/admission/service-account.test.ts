import type { JsonObject, KubernetesObject } from "@slipway/objects";
import { objectsAt } from "@slipway/objects";
import { expect, test } from "vitest";
import { startTestCluster } from "../../testing/testing.ts";

function pod(spec: JsonObject, annotations = {}): KubernetesObject {
  const containers = [{ name: "web", image: "nginx" }];
  const metadata = { name: "p", namespace: "default", annotations };
  return { apiVersion: "v1", kind: "Pod", metadata, spec: { containers, ...spec } };
}

function account(name: string, rest: JsonObject, annotations = {}): KubernetesObject {
  return { apiVersion: "v1", kind: "ServiceAccount", metadata: { name, namespace: "default", annotations }, ...rest };
}

const dryRun = { dryRun: true };

test("a pod finds a token of its account in a volume, and gets the account's pull secrets", async () => {
  await using cluster = await startTestCluster();
  await cluster.client.create(account("robot", { imagePullSecrets: [{ name: "registry" }] }));
  const { spec } = await cluster.client.create(pod({ serviceAccountName: "robot" }), dryRun);
  const [token] = objectsAt(spec, "volumes");
  expect(token?.name).toMatch(/^kube-api-access-.{5}$/);
  expect(token).toHaveProperty("projected.sources.0.serviceAccountToken", { expirationSeconds: 3607, path: "token" });
  expect(spec).toMatchObject({
    imagePullSecrets: [{ name: "registry" }],
    containers: [{ volumeMounts: [{ name: token?.name, mountPath: "/var/run/secrets/kubernetes.io/serviceaccount" }] }],
  });
});

test("nothing is mounted where the pod, or else its account, does not want it", async () => {
  await using cluster = await startTestCluster();
  await cluster.client.create(account("quiet", { automountServiceAccountToken: false }));
  const volumesOf = async (spec: JsonObject): Promise<number> =>
    objectsAt((await cluster.client.create(pod(spec), dryRun)).spec, "volumes").length;
  expect(await volumesOf({ serviceAccountName: "quiet" })).toBe(0);
  expect(await volumesOf({ serviceAccountName: "quiet", automountServiceAccountToken: true })).toBe(1);
  expect(await volumesOf({ automountServiceAccountToken: false })).toBe(0);
});

test.for([
  [
    "an account that is not there",
    pod({ serviceAccountName: "nobody" }),
    'error looking up service account default/nobody: serviceaccount "nobody" not found',
  ],
  [
    "a secret that the account does not list",
    pod({ serviceAccountName: "strict", volumes: [{ name: "s", secret: { secretName: "other" } }] }),
    'volume with secret.secretName="other" is not allowed because service account strict does not reference that secret',
  ],
  [
    "a mirror pod with an account",
    pod({ serviceAccountName: "strict", nodeName: "n" }, { "kubernetes.io/config.mirror": "x" }),
    "a mirror pod may not reference service accounts",
  ],
] as const)("refused: %s", async ([, object, why]) => {
  await using cluster = await startTestCluster();
  await cluster.client.create(account("strict", {}, { "kubernetes.io/enforce-mountable-secrets": "true" }));
  await expect(cluster.client.create(object)).rejects.toThrow(`pods "p" is forbidden: ${why}`);
});
