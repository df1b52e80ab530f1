export type { ConnectOptions } from "./connect.ts";
export { connect } from "./connect.ts";
export type { Tunnel } from "./connections.ts";
export type { KubeconfigFilesOptions } from "./kubeconfig-files.ts";
export { readKubeconfig, readKubeconfigFile } from "./kubeconfig-files.ts";
export type { PresentedCredentials, TransportOptions } from "./transport.ts";
export { createTransport, credentialsOf } from "./transport.ts";
