import type { GroupVersionKind } from "@slipway/objects";
import { applicationGroup, applicationVersion } from "../derived-names.ts";

/** The name of the Deployment, Service and ServiceAccount. Other parts of a Cozystack installation rely on it. */
export const serverName = "cozystack-api";
export const certificateSecret = "cozystack-api-cert";

export const servedGroups: readonly { readonly group: string; readonly version: string }[] = [
  applicationGroup,
  "core.cozystack.io",
  "sdn.cozystack.io",
].map((group) => ({ group, version: applicationVersion }));

export const apiServices: readonly string[] = servedGroups.map(({ group, version }) => `${version}.${group}`);
export const apiServiceKind: GroupVersionKind = { group: "apiregistration.k8s.io", version: "v1", kind: "APIService" };
export const secretKind: GroupVersionKind = { group: "", version: "v1", kind: "Secret" };
