import { formatApiVersion } from "@slipway/objects";

/** The API group of the tenant-facing kinds other than applications. */
export const group = "core.cozystack.io";
export const version = "v1alpha1";
export const apiVersion: string = formatApiVersion(group, version);

/** Members of these groups administer every tenant. */
export const privilegedGroups: readonly string[] = ["system:masters", "cozystack-cluster-admin"];
