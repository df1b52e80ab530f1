import type { Controller, WatchedKind } from "@slipway/controller";
import { configMaps, namespaces, serviceAccounts } from "@slipway/controller/kinds";
import type { JsonObject, KubernetesObject } from "@slipway/objects";
import { jsonEquals } from "@slipway/objects";

/** Watches objects with the given name. A change queues their namespace. */
function inNamespaces(kind: WatchedKind["kind"], name: string): WatchedKind {
  return {
    kind,
    mapToKeys: ({ metadata }) => (metadata.name === name ? [{ namespace: "", name: metadata.namespace ?? "" }] : []),
  };
}

function isOpen(namespace: KubernetesObject | undefined): namespace is KubernetesObject {
  return namespace !== undefined && namespace.metadata.deletionTimestamp === undefined;
}

/** Ensures that every namespace has a `default` ServiceAccount. */
export const serviceAccountController: Controller = {
  name: "service-account-controller",
  watches: [{ kind: namespaces }, inNamespaces(serviceAccounts, "default")],
  async reconcile({ name: namespace }, cluster) {
    if (!isOpen(cluster.objects(namespaces).get("", namespace))) return undefined;
    if (cluster.objects(serviceAccounts).get(namespace, "default") !== undefined) return undefined;
    await cluster.create({ apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "default", namespace } });
    return undefined;
  },
};

const rootCertificate = "kube-root-ca.crt";
const description =
  "Contains a CA bundle that can be used to verify the kube-apiserver when using internal endpoints such as the internal " +
  "service IP or kubernetes.default.svc. No other usage is guaranteed across distributions of Kubernetes clusters.";

/**
 * Publishes the cluster's CA certificate in every namespace as `kube-root-ca.crt`.
 *
 * @param certificate PEM
 */
export function rootCertificateController(certificate: string): Controller {
  const data: JsonObject = { "ca.crt": certificate };
  return {
    name: "root-ca-certificate-publisher",
    watches: [{ kind: namespaces }, inNamespaces(configMaps, rootCertificate)],
    async reconcile({ name: namespace }, cluster) {
      if (!isOpen(cluster.objects(namespaces).get("", namespace))) return undefined;
      const present = cluster.objects(configMaps).get(namespace, rootCertificate);
      if (present === undefined) {
        const annotations = { "kubernetes.io/description": description };
        const metadata = { name: rootCertificate, namespace, annotations };
        await cluster.create({ apiVersion: "v1", kind: "ConfigMap", metadata, data });
      } else if (!jsonEquals(present.data ?? {}, data)) {
        await cluster.patch(present, [{ op: "add", path: "/data", value: data }]);
      }
      return undefined;
    },
  };
}
