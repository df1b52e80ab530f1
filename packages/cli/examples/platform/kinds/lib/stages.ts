/**
 * The order in which namespaces get a release of any of the kinds. Those with the label `canary=true` go first, and are watched for
 * three minutes. All others follow. A cluster without such a namespace waits for nothing.
 */
export const stages = [{ namespaceSelector: "canary=true", waitSeconds: 180 }];
