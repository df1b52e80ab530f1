export type { CertificateAuthority, CertificateRequest, KeyPair } from "./certificates.ts";
export { createAuthority } from "./certificates.ts";
export { ensureCloudNativePgImages } from "./cloudnative-pg/images.ts";
export { installCloudNativePg } from "./cloudnative-pg/install.ts";
export { keyOf, loadObjectStore, objectStoreEndpoint, saveObjectStore } from "./cloudnative-pg/object-store.ts";
export type { RealCluster, RealClusterOptions } from "./cluster.ts";
export { kubectlRunner, startRealCluster } from "./cluster.ts";
export { ensureDebianPackages } from "./debian-packages.ts";
export { ensureCondaPackages, ensureNodeJs, isOnPath, nodeVersions, unpackOnce } from "./downloads.ts";
export { hasOnlyLoopback } from "./egress.ts";
export { MachineLacksError, ModuleRefusedError, TestbedError } from "./errors.ts";
export { installExternalSecrets } from "./external-secrets.ts";
export { attachArgoCd, ensureRedis } from "./gitops/argo-cd.ts";
export { attachKustomizeController } from "./gitops/flux.ts";
export { serveGit } from "./gitops/git-server.ts";
export { downloadModule } from "./go-modules.ts";
export {
  ensureRelease,
  ensureScriptImages,
  ensureSlipwayImage,
  ensureWorkloadImages,
  images,
} from "./images/images.ts";
export { network } from "./node/network.ts";
export type { RealNode } from "./node/node.ts";
export { ensureNodePrograms } from "./node/node.ts";
export { prometheusAddress } from "./node/prometheus.ts";
export { ensureKubernetes } from "./node/tools.ts";
export type { ProgramCacheOptions, ProgramPaths } from "./program-cache.ts";
export { ensurePrograms } from "./program-cache.ts";
export type { ProgramName } from "./programs.ts";
export { programNames } from "./programs.ts";
export type { RunOptions } from "./run-program.ts";
export { ProgramFailedError, runProgram } from "./run-program.ts";
export {
  attachCertManager,
  attachControllerManager,
  attachFlux,
  attachKro,
  moduleFolder,
  startEtcd,
} from "./standalone.ts";
export type { ProgramExit, RunningProgram } from "./supervisor.ts";
export { ProgramExitError } from "./supervisor.ts";
export { copyWorkingTree, ensureTarball } from "./tarball.ts";
export { installVelero, veleroPrograms, veleroTenant } from "./velero.ts";
