import { textAt, textsAt, valueAt } from "@slipway/apiserver";
import type { KubeClient, KubernetesObject } from "@slipway/objects";
import { pause } from "@slipway/objects/cluster";
import { createAuthority } from "../../../testbed/src/index.ts";

const namespace = "cozy-system";
const apiServiceKind = { group: "apiregistration.k8s.io", version: "v1", kind: "APIService" };
const kindOf = (kind: string) => ({ group: "cert-manager.io", version: "v1", kind });
const asCertManager = { fieldManager: "cert-manager", force: true };

/**
 * Stands in for cert-manager and its CA injector in `cozy-system`, until the signal aborts. Like them, it acts only on objects that
 * exist and whose references resolve, so a wrong name or a wrong order of installation leaves the server without a certificate.
 */
export async function runCertManager(client: KubeClient, signal: AbortSignal): Promise<void> {
  const authority = createAuthority("cert-manager");
  /** `Issuer/name`, `Certificate/namespace/name` and `CA/secret`. */
  const ready = new Set<string>();
  const pending = async (kind: string) =>
    (await client.list(kindOf(kind), { namespace })).items.filter(({ status }) => status === undefined);
  const markReady = ({ kind, metadata: { name = "" } }: KubernetesObject) =>
    client.patch({ ...kindOf(kind), namespace, name, subresource: "status" }, [
      { op: "add", path: "/status", value: { conditions: [{ type: "Ready", status: "True" }] } },
    ]);

  async function setUp(issuer: KubernetesObject): Promise<void> {
    const isSelfSigned = valueAt(issuer, "spec", "selfSigned") !== undefined;
    if (!isSelfSigned && !ready.has(`CA/${textAt(issuer, "spec", "ca", "secretName")}`)) return;
    ready.add(`Issuer/${issuer.metadata.name}`);
    await markReady(issuer);
  }

  async function issue(request: KubernetesObject): Promise<void> {
    if (!ready.has(`Issuer/${textAt(request, "spec", "issuerRef", "name")}`)) return;
    const name = textAt(request, "spec", "secretName");
    if (valueAt(request, "spec", "isCA") === true) ready.add(`CA/${name}`);
    else {
      const pair = authority.issue({
        usage: "server",
        commonName: name,
        dnsNames: textsAt(request, "spec", "dnsNames"),
      });
      const stringData = { "tls.crt": pair.certificate, "tls.key": pair.key, "ca.crt": authority.certificate };
      await client.create({ apiVersion: "v1", kind: "Secret", metadata: { namespace, name }, stringData });
    }
    ready.add(`Certificate/${namespace}/${request.metadata.name}`);
    await markReady(request);
  }

  async function inject({ apiVersion, kind, metadata: { name, annotations } }: KubernetesObject): Promise<void> {
    if (!ready.has(`Certificate/${annotations?.["cert-manager.io/inject-ca-from"]}`)) return;
    const spec = { caBundle: btoa(authority.certificate) };
    await client.apply({ apiVersion, kind, metadata: { name }, spec }, asCertManager);
  }

  while (!signal.aborted) {
    for (const issuer of await pending("Issuer")) await setUp(issuer);
    for (const certificate of await pending("Certificate")) await issue(certificate);
    for (const apiService of (await client.listMetadata(apiServiceKind)).items) await inject(apiService);
    await pause(250, signal);
  }
}
