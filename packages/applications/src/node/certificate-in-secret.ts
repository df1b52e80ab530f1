import { X509Certificate } from "node:crypto";
import type { FactsOptions } from "@slipway/apiserver/generic/node";
import {
  type CertificateSource,
  type KeyPair,
  parseBundle,
  type RenewedCertificates,
  renewCertificates,
} from "@slipway/apiserver/generic/node";
import {
  ApiStatusError,
  type GroupVersionKind,
  type KubeClient,
  type KubernetesObject,
  SlipwayError,
  textAt,
  valueAt,
} from "@slipway/objects";
import { abortScope, followObjects, pause } from "@slipway/objects/cluster";
import { apiServiceKind, apiServices, secretKind, serverName } from "./names.ts";

type SecretName = { readonly namespace: string; readonly name: string };

const resyncMs = 10 * 60_000;
const retryMs = 5_000;
/** The aggregator gets this long to load a new CA before its certificate is used. It also limits the rate of syncs. */
const propagationMs = 1_000;

/**
 * A certificate that the replicas issue and renew themselves. They share it and its CA through a Secret, and publish the CA in the
 * APIServices. Deleting the Secret rotates both. The previous CA stays trusted for ten to twenty minutes.
 */
export function certificateInSecret(secret: SecretName): CertificateSource {
  return async (use, facts) => {
    use(await sync(secret, facts));
    void keepSynced(secret, use, facts);
  };
}

async function keepSynced(secret: SecretName, use: (pair: KeyPair) => void, facts: FactsOptions): Promise<void> {
  const { host, signal } = facts;
  const onError = (error: unknown): void => host.logError(`Secret/${secret.namespace}/${secret.name}`, error);
  let due = abortScope(signal);
  const watch = (kind: GroupVersionKind, { namespace, name }: SecretName): void => {
    const wake = (): void => due.end();
    const selection = { namespace, fieldSelector: `metadata.name=${name}` };
    void followObjects(facts.client, kind, { changed: wake, deleted: wake }, { signal, onError, selection });
  };
  watch(secretKind, secret);
  for (const name of apiServices) watch(apiServiceKind, { namespace: "", name });
  for (;;) {
    await pause(resyncMs, due.signal);
    due.end();
    if (signal.aborted) return;
    due = abortScope(signal);
    try {
      const pair = await sync(secret, facts);
      await pause(propagationMs, signal);
      use(pair);
    } catch (error) {
      if (!signal.aborted) onError(error);
      await pause(retryMs, signal);
      due.end();
    }
  }
}

const issuedAt = "slipway/issued-at";

async function sync(name: SecretName, facts: FactsOptions): Promise<KeyPair> {
  const secret = await ensureSecret(name, facts);
  const { ca, server } = readPairs(secret);
  const isRecent = facts.host.now().getTime() - Date.parse(secret.metadata.annotations?.[issuedAt] ?? "") < resyncMs;
  await Promise.all(apiServices.map((apiService) => publishCa(facts.client, apiService, ca.certificate, isRecent)));
  return server;
}

/** Several replicas may start at once: one of them writes, and the others use what it wrote. */
async function ensureSecret(secret: SecretName, { client, host }: FactsOptions): Promise<KubernetesObject> {
  const dnsNames = [`${serverName}.${secret.namespace}.svc`, `${serverName}.${secret.namespace}`, serverName];
  for (;;) {
    const kept = await client.get({ ...secretKind, ...secret });
    refuseForeignSecret(kept);
    const { ca, server, renewed } = renewCertificates(
      readPairs(kept),
      { commonName: serverName, dnsNames, ipAddresses: [] },
      host.now(),
    );
    if (kept !== undefined && renewed.length === 0) return kept;
    const annotations = { ...kept?.metadata.annotations, [issuedAt]: host.now().toISOString() };
    const next: KubernetesObject = {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { ...kept?.metadata, ...secret, annotations },
      type: kept?.type ?? "kubernetes.io/tls",
      data: {
        "ca.crt": btoa(ca.certificate),
        "ca.key": btoa(ca.key),
        "tls.crt": btoa(server.certificate),
        "tls.key": btoa(server.key),
      },
    };
    try {
      return await (kept === undefined ? client.create(next) : client.update(next));
    } catch (error) {
      if (!ApiStatusError.isApiStatusError(error) || error.status.code !== 409) throw error;
    }
  }
}

/** cert-manager and this server would overwrite each other forever. */
function refuseForeignSecret(secret: KubernetesObject | undefined): void {
  if (secret?.metadata.annotations?.["cert-manager.io/certificate-name"] === undefined) return;
  const { namespace, name } = secret.metadata;
  throw new SlipwayError(
    `Secret/${namespace}/${name}: issued by cert-manager. Install with --cert-manager, or delete the Certificate and the Secret.`,
    { code: "USAGE" },
  );
}

function readPairs(secret: KubernetesObject | undefined): Pick<RenewedCertificates, "ca" | "server"> {
  const read = (name: "ca" | "tls"): KeyPair => ({
    certificate: atob(textAt(secret, "data", `${name}.crt`)),
    key: atob(textAt(secret, "data", `${name}.key`)),
  });
  return { ca: read("ca"), server: read("tls") };
}

/** @param keepsOthers whether earlier CAs stay in the bundle, because other replicas may still serve their certificates */
async function publishCa(client: KubeClient, name: string, ca: string, keepsOthers: boolean): Promise<void> {
  const ref = { ...apiServiceKind, namespace: "", name };
  const apiService = await client.get(ref);
  if (apiService === undefined || valueAt(apiService, "spec", "insecureSkipTLSVerify") === true) return;
  const published = parseBundle(textAt(apiService, "spec", "caBundle")).map(String);
  const bundle = [...new Set([...(keepsOthers ? published : []), String(new X509Certificate(ca))])].join("");
  if (bundle === published.join("")) return;
  await client.patch(ref, [{ op: "add", path: "/spec/caBundle", value: btoa(bundle) }], {
    fieldManager: "slipway-serve",
  });
}
