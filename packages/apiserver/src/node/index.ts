export type {
  Certificates,
  CertificatesOptions,
  KeptCertificates,
  RenewedCertificates,
  ServerNames,
} from "./certificates.ts";
export { openCertificates, renewCertificates } from "./certificates.ts";
export { type DataFolder, openDataFolder } from "./data-folder.ts";
export { encryptAtRest } from "./encrypted-storage.ts";
export { type EncryptionKey, type EncryptionRule, readEncryptionConfiguration } from "./encryption-config.ts";
export { type EtcdStorage, type EtcdStorageOptions, openEtcdStorage } from "./etcd/storage.ts";
export { createHttpsClient } from "./https-client.ts";
export type { CertificateSubject, KeyPair, LeafRequest, Validity } from "./issue-certificate.ts";
export { issueAuthority, issueLeaf } from "./issue-certificate.ts";
export type { KubeconfigOptions } from "./kubeconfig.ts";
export { formatKubeconfig, writeKubeconfig } from "./kubeconfig.ts";
export type { Listener, ListenOptions, ProtocolOptions } from "./listener.ts";
export { listen } from "./listener.ts";
export type { MetricsOptions } from "./metrics.ts";
export { createMetrics } from "./metrics.ts";
export { openSqliteStorage } from "./sqlite-storage.ts";
export { openTokenKey } from "./token-key.ts";
export { writeFileAtomically } from "./write-file.ts";
