export { type AggregatedServer, type AggregatedServerOptions, startAggregatedServer } from "./aggregated-server.ts";
export { certificateInSecret } from "./certificate-in-secret.ts";
export { apiServiceKind, apiServices, certificateSecret, secretKind, servedGroups, serverName } from "./names.ts";
export { certificateRotation, delegation, features, findDeniedFeatures } from "./permissions.ts";
