import { dns1123Label, dns1123Subdomain } from "@slipway/objects";

/** Identifies a ServiceAccount. */
export interface ServiceAccountKey {
  readonly namespace: string;
  readonly name: string;
}

/** Returns a ServiceAccount's user name. */
export function formatServiceAccountUser({ namespace, name }: ServiceAccountKey): string {
  return `system:serviceaccount:${namespace}:${name}`;
}

/** `undefined` for other users. */
export function parseServiceAccountUser(user: string): ServiceAccountKey | undefined {
  const [system, kind, namespace = "", name = "", ...rest] = user.split(":");
  if (system !== "system" || kind !== "serviceaccount" || rest.length > 0) return undefined;
  return dns1123Label(namespace).length + dns1123Subdomain(name).length === 0 ? { namespace, name } : undefined;
}

/** The groups of all ServiceAccounts in a namespace. */
export function serviceAccountGroups(namespace: string): readonly string[] {
  return ["system:serviceaccounts", `system:serviceaccounts:${namespace}`];
}
