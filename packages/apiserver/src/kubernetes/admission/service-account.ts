import type { GroupVersionKind, JsonObject, KubeClient, KubernetesObject } from "@slipway/objects";
import { objectAt, objectsAt, textAt, valueAt } from "@slipway/objects";
import { type AdmissionStep, type Review, refusal } from "../../generic/admission/chain.ts";

const kind: GroupVersionKind = { group: "", version: "v1", kind: "ServiceAccount" };

const defaultAccount = "default";

const tokenPath = "/var/run/secrets/kubernetes.io/serviceaccount";
const tokenVolume = "kube-api-access-";
const tokenSources = {
  sources: [
    { serviceAccountToken: { expirationSeconds: 3607, path: "token" } },
    { configMap: { name: "kube-root-ca.crt", items: [{ key: "ca.crt", path: "ca.crt" }] } },
    {
      downwardAPI: { items: [{ path: "namespace", fieldRef: { apiVersion: "v1", fieldPath: "metadata.namespace" } }] },
    },
  ],
  defaultMode: 0o644,
};

export interface ServiceAccountAdmissionOptions {
  readonly get: KubeClient["get"];
  readonly nameSuffix: () => string;
}

/**
 * Sets a pod's ServiceAccount, token volume and image pull secrets. Rejects missing accounts and secrets that the
 * account does not allow. The `default` account is assumed to exist, because a controller creates it shortly after the
 * namespace.
 *
 * @see Kubernetes, the ServiceAccount admission plugin
 */
export function serviceAccountAdmission({ get, nameSuffix }: ServiceAccountAdmissionOptions): AdmissionStep {
  const accountOf = async (pod: KubernetesObject, review: Review): Promise<KubernetesObject> => {
    const name = textAt(pod, "spec", "serviceAccountName") || textAt(pod, "spec", "serviceAccount") || defaultAccount;
    const { namespace } = review;
    const account = await get({ ...kind, namespace, name });
    if (account !== undefined) return account;
    if (name === defaultAccount) return { apiVersion: "v1", kind: "ServiceAccount", metadata: { name, namespace } };
    throw refusal(review, `error looking up service account ${namespace}/${name}: serviceaccount "${name}" not found`);
  };
  return {
    async mutate(_caller, review) {
      const { operation, object: pod } = review;
      if (!isAboutPod(review) || operation !== "CREATE" || pod === undefined || isMirror(pod)) return undefined;
      const account = await accountOf(pod, review);
      const { name = "" } = account.metadata;
      const spec = { ...objectAt(pod, "spec"), serviceAccountName: name, serviceAccount: name };
      const pullSecrets = objectsAt(account, "imagePullSecrets").map((secret) => ({ name: textAt(secret, "name") }));
      const withSecrets =
        objectsAt(spec, "imagePullSecrets").length === 0 && pullSecrets.length > 0
          ? { ...spec, imagePullSecrets: pullSecrets }
          : spec;
      const getsToken =
        valueAt(spec, "automountServiceAccountToken") ?? valueAt(account, "automountServiceAccountToken") ?? true;
      return { ...pod, spec: getsToken === true ? withToken(withSecrets, nameSuffix) : withSecrets };
    },
    async validate(_caller, review) {
      const { operation, subresource, object: pod } = review;
      if (!isAboutPod(review) || pod === undefined) return;
      if (operation === "UPDATE" ? subresource !== "ephemeralcontainers" : operation !== "CREATE") return;
      const problem = isMirror(pod) ? mirrorProblem(pod) : secretProblem(pod, await accountOf(pod, review), review);
      if (problem !== undefined) throw refusal(review, problem);
    },
  };
}

function isAboutPod({ kind: { group, names }, subresource }: Review): boolean {
  return group === "" && names.kind === "Pod" && (subresource === "" || subresource === "ephemeralcontainers");
}

/** A mirror pod represents a kubelet's static pod. */
function isMirror({ metadata }: KubernetesObject): boolean {
  return metadata.annotations?.["kubernetes.io/config.mirror"] !== undefined;
}

/** Mounts the token in every container that has no other mount at that path. */
function withToken(spec: JsonObject, nameSuffix: () => string): JsonObject {
  const volumes = objectsAt(spec, "volumes");
  const present = volumes.find((volume) => textAt(volume, "name").startsWith(tokenVolume));
  const name = present === undefined ? `${tokenVolume}${nameSuffix()}` : textAt(present, "name");
  const mount = { name, readOnly: true, mountPath: tokenPath };
  let isMounted = false;
  const next = { ...spec };
  for (const list of ["initContainers", "containers"]) {
    const containers = objectsAt(spec, list);
    if (containers.length === 0) continue;
    next[list] = containers.map((container) => {
      const mounts = objectsAt(container, "volumeMounts");
      if (mounts.some(({ mountPath }) => mountPath === tokenPath)) return container;
      isMounted = true;
      return { ...container, volumeMounts: [...mounts, mount] };
    });
  }
  if (present === undefined && isMounted) next.volumes = [...volumes, { name, projected: tokenSources }];
  return next;
}

function mirrorProblem({ spec }: KubernetesObject): string | undefined {
  if (textAt(spec, "serviceAccountName") !== "") return "a mirror pod may not reference service accounts";
  const volumes = objectsAt(spec, "volumes");
  const pulls = objectsAt(spec, "imagePullSecrets").length > 0;
  if (pulls || volumes.some(({ secret }) => secret !== undefined) || secretsInEnvironment(spec).length > 0) {
    return "a mirror pod may not reference secrets";
  }
  const hasToken = volumes.some((volume) =>
    objectsAt(volume, "projected", "sources").some(({ serviceAccountToken }) => serviceAccountToken !== undefined),
  );
  return hasToken ? "a mirror pod may not use ServiceAccountToken volume projections" : undefined;
}

/** Returns a message if the pod violates its account's `kubernetes.io/enforce-mountable-secrets`. */
function secretProblem(pod: KubernetesObject, account: KubernetesObject, { operation }: Review): string | undefined {
  const { name, annotations = {} } = account.metadata;
  const isStrict = /^(?:1|t|T|true|TRUE|True)$/.test(annotations["kubernetes.io/enforce-mountable-secrets"] ?? "");
  if (!isStrict) return undefined;
  const allowed = new Set(objectsAt(account, "secrets").map((secret) => textAt(secret, "name")));
  const refused = (what: string, secret: string): string =>
    `${what} secret.secretName="${secret}" is not allowed because service account ${name} does not reference that secret`;
  const isNew = operation === "CREATE";
  const volume = objectsAt(pod, "spec", "volumes")
    .filter(({ secret }) => isNew && secret !== undefined)
    .map((each) => textAt(each, "secret", "secretName"))
    .find((secret) => !allowed.has(secret));
  if (volume !== undefined) return refused("volume with", volume);
  const used = secretsInEnvironment(pod.spec).find(({ secret, isLate }) => isLate !== isNew && !allowed.has(secret));
  if (used !== undefined) return refused(`${used.where} referencing`, used.secret);
  const pullable = new Set(objectsAt(account, "imagePullSecrets").map((secret) => textAt(secret, "name")));
  const pulled = objectsAt(pod, "spec", "imagePullSecrets").map((secret) => textAt(secret, "name"));
  const index = pulled.findIndex((secret) => isNew && !pullable.has(secret));
  if (index === -1) return undefined;
  const why = `is not allowed because service account ${name} does not reference that imagePullSecret`;
  return `imagePullSecrets[${index}].name="${pulled[index]}" ${why}`;
}

interface SecretUse {
  readonly secret: string;
  /** `container web with envVar A` */
  readonly where: string;
  /** Whether the reference is in an ephemeral container. */
  readonly isLate: boolean;
}

function secretsInEnvironment(spec: KubernetesObject["spec"]): readonly SecretUse[] {
  const lists = [
    ["initContainers", "init container"],
    ["containers", "container"],
    ["ephemeralContainers", "ephemeral container"],
  ] as const;
  return lists.flatMap(([list, what]) =>
    objectsAt(spec, list).flatMap((container) => {
      const isLate = list === "ephemeralContainers";
      const where = `${what} ${textAt(container, "name")} with`;
      const single = objectsAt(container, "env").map((entry) => ({
        secret: textAt(entry, "valueFrom", "secretKeyRef", "name"),
        where: `${where} envVar ${textAt(entry, "name")}`,
        isLate,
      }));
      const whole = objectsAt(container, "envFrom").map((entry) => ({
        secret: textAt(entry, "secretRef", "name"),
        where: `${where} envFrom`,
        isLate,
      }));
      return [...single, ...whole].filter(({ secret }) => secret !== "");
    }),
  );
}
