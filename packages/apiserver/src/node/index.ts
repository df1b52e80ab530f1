export { writeFileAtomically } from "./files/write-file.ts";
export { createHttpsClient } from "./http/https-client.ts";
export type { Listener, ListenOptions, ProtocolOptions } from "./http/listener.ts";
export { listen } from "./http/listener.ts";
export type { MetricsOptions } from "./http/metrics.ts";
export { createMetrics } from "./http/metrics.ts";
export type {
  Certificates,
  CertificatesOptions,
  KeptCertificates,
  RenewedCertificates,
  ServerNames,
} from "./pki/certificates.ts";
export { openCertificates, renewCertificates } from "./pki/certificates.ts";
export type { CertificateSubject, KeyPair, LeafRequest, Validity } from "./pki/issue-certificate.ts";
export { issueAuthority, issueLeaf } from "./pki/issue-certificate.ts";
export type { KubeconfigOptions } from "./pki/kubeconfig.ts";
export { formatKubeconfig, writeKubeconfig } from "./pki/kubeconfig.ts";
export { openTokenKey } from "./pki/token-key.ts";
export { type DataFolder, openDataFolder } from "./storage/data-folder.ts";
export { encryptAtRest } from "./storage/encrypted-storage.ts";
export { type EncryptionKey, type EncryptionRule, readEncryptionConfiguration } from "./storage/encryption-config.ts";
export { type EtcdStorage, type EtcdStorageOptions, openEtcdStorage } from "./storage/etcd/storage.ts";
export { openSqliteStorage } from "./storage/sqlite-storage.ts";
