/** What puts the generic server on a socket and behind an aggregation layer. It loads no storage. */

export { type FactsOptions, type FindNamespace, followNamespaces } from "./aggregation/cluster-facts.ts";
export { type AccessOptions, type DelegatedAccess, delegateAccess } from "./aggregation/delegated-access.ts";
export {
  type CertificateSource,
  certificateInDirectory,
  certificateInFiles,
  followNamedCertificates,
  type NamedCertificate,
  parseBundle,
  temporaryCertificate,
} from "./aggregation/serving-certificate.ts";
export { createHttpsClient } from "./http/https-client.ts";
export { type Listener, listen, type ProtocolOptions } from "./http/listener.ts";
export { createMetrics } from "./http/metrics.ts";
export { type RenewedCertificates, renewCertificates } from "./pki/certificates.ts";
export type { KeyPair } from "./pki/issue-certificate.ts";
