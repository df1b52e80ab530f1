import type { Controller } from "@slipway/controller";
import { configMaps, leases } from "@slipway/controller/kinds";
import { labelValue, objectAt, textAt } from "@slipway/objects";

export interface ServerIdentity {
  readonly hostname: string;
  /** The port on 127.0.0.1 where the server listens. */
  readonly port: number;
}

const namespace = "kube-system";
const leaseDurationSeconds = 3_600;

/** Holds the Lease by which clients count the API servers of a cluster. */
export function identityLease({ hostname, port }: ServerIdentity): Controller {
  return {
    name: "apiserver-identity",
    watches: [],
    initialKeys: [{ namespace, name: "" }],
    async reconcile(_key, cluster) {
      const name = await leaseName(hostname);
      const labels = {
        "apiserver.kubernetes.io/identity": "kube-apiserver",
        ...(labelValue(hostname).length === 0 ? { "kubernetes.io/hostname": hostname } : {}),
      };
      const annotations = { "kubernetes.io/peer-advertise-address": `127.0.0.1:${port}` };
      const renewTime = cluster.host.now().toISOString().replace("Z", "000Z");
      const spec = { holderIdentity: `${name}_${port}`, leaseDurationSeconds, renewTime };
      const metadata = { name, namespace, labels, annotations };
      const present = await cluster.client.get({ ...leases, namespace, name });
      if (present === undefined)
        await cluster.create({ apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata, spec });
      else {
        await cluster.patch(present, [
          { op: "add", path: "/metadata/annotations", value: annotations },
          { op: "add", path: "/spec", value: spec },
        ]);
      }
      return (leaseDurationSeconds / 4) * 1_000;
    },
  };
}

/** The name that kube-apiserver chooses: 128 bits of a hash of two length-prefixed strings, in base 32. */
async function leaseName(hostname: string): Promise<string> {
  const parts = [hostname, "kube-apiserver"].map((text) => new TextEncoder().encode(text));
  const input = Uint8Array.from(parts.flatMap((bytes) => [0, bytes.length, ...bytes]));
  const hash = new Uint8Array(await crypto.subtle.digest("SHA-256", input), 0, 16);
  const bits = Array.from(hash, (byte) => byte.toString(2).padStart(8, "0")).join("");
  const digit = (five: string): string => "abcdefghijklmnopqrstuvwxyz234567".charAt(Number.parseInt(five, 2));
  return `apiserver-${`${bits}00`.replace(/.{5}/g, digit)}`;
}

/** Publishes the client CA certificate, which extension servers and kube-controller-manager read at startup. */
export function clientAuthority(certificate: string): Controller {
  const key = { namespace, name: "extension-apiserver-authentication" };
  return {
    name: "cluster-authentication-trust",
    watches: [{ kind: configMaps, mapToKeys: ({ metadata }) => (metadata.name === key.name ? [key] : []) }],
    initialKeys: [key],
    async reconcile(_key, cluster) {
      const present = cluster.objects(configMaps).get(namespace, key.name);
      const bundle = textAt(present, "data", "client-ca-file");
      if (bundle.includes(certificate)) return undefined;
      const data = { ...objectAt(present, "data"), "client-ca-file": certificate };
      if (present === undefined) await cluster.create({ apiVersion: "v1", kind: "ConfigMap", metadata: key, data });
      else await cluster.patch(present, [{ op: "add", path: "/data", value: data }]);
      return undefined;
    },
  };
}
