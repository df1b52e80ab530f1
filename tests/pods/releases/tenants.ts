/** The Sites to which a trial releases its change. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { transformSync } from "oxc-transform";
import { ensureScriptImages, images } from "../../../testbed/src/index.ts";
import type { Traits } from "./application.ts";

export interface Tenant {
  readonly name: string;
  /** Without one, the Site follows the starter's own stages. */
  readonly stage?: 1 | 2 | 3;
  /** Whether the Site is the platform's own. Harm to it is no harm to a tenant. */
  readonly isCanary?: boolean;
  /** The time between two of its visitor's writes. @default 3 */
  readonly paceSeconds?: number;
  readonly spec: { readonly env?: readonly object[]; readonly [field: string]: unknown };
}

const ledger = { image: images.ledger, restricted: true };

export const similarTenants: readonly Tenant[] = [
  { name: "a", stage: 1, spec: { ...ledger, replicas: 1 } },
  { name: "b", stage: 2, spec: { ...ledger, replicas: 1 } },
  { name: "c", stage: 3, spec: { ...ledger, replicas: 2 } },
];

const env = [{ name: "API_KEY", value: "key" }];
const database = { version: "16" };
const smokeTest = ["sh", "-c", 'timeout 10 wget -qO- "$URL/cgi-bin/write?$(hostname)"'];
const imageOf = ({ name, stage }: Tenant): string => `images.test/application-${name}${stage ?? ""}:1`;

type Application = Tenant & { readonly traits: Traits; readonly user?: string };

const applications: readonly Application[] = [
  { name: "a", stage: 1, spec: { replicas: 1 }, traits: {} },
  {
    name: "b",
    stage: 2,
    spec: { replicas: 1, env, smokeTest },
    traits: { needsKey: true, startSeconds: 12 },
    user: "0",
  },
  { name: "c", stage: 3, spec: { replicas: 1, cache: {}, database }, traits: { spools: true } },
  {
    name: "d",
    stage: 3,
    spec: { replicas: 3, cache: {}, env },
    traits: { needsKey: true, poolSize: 4, writeSeconds: 0.7 },
  },
  { name: "e", stage: 3, spec: { replicas: 2, database }, traits: { spools: true, poolSize: 6, writeSeconds: 0.7 } },
];

/** At a write each second, two such pods cope, and one refuses a third of the writes. */
const strained = { startSeconds: 20, writesPerSecond: 0.65 };
const careless = { growsMegabytes: 120, poolSize: 4, trustsPool: true };

/** The first has the options of the starter's `canary.yaml`. */
const canaryApplications: readonly Application[] = [
  { name: "a", isCanary: true, paceSeconds: 1, spec: { replicas: 2, restricted: true, cache: {} }, traits: {} },
  {
    name: "b",
    paceSeconds: 1,
    spec: { replicas: 2, restricted: true, cache: {} },
    traits: { ...strained, writeSeconds: 0.7 },
  },
  { name: "c", paceSeconds: 2, spec: { replicas: 1, database }, traits: careless },
  { name: "d", paceSeconds: 1, spec: { replicas: 3 }, traits: { ...strained, ...careless } },
];

const withImage = (tenant: Tenant): Tenant => ({ ...tenant, spec: { ...tenant.spec, image: imageOf(tenant) } });

/** Makes the named tenants lose one request in five, at random. */
function withLosses(tenants: readonly Tenant[], ...names: string[]): readonly Tenant[] {
  return tenants.map((tenant) => {
    const env = [...(tenant.spec.env ?? []), { name: "LOST_SHARE", value: "0.2" }];
    return names.includes(tenant.name) ? { ...tenant, spec: { ...tenant.spec, env } } : tenant;
  });
}

export const differentTenants: readonly Tenant[] = applications.map(withImage);
export const lossyTenants: readonly Tenant[] = withLosses(differentTenants, "a", "d");
export const canaryAndTenants: readonly Tenant[] = canaryApplications.map(withImage);
export const canaryAndLossyTenants: readonly Tenant[] = withLosses(canaryAndTenants, "b", "c", "d");

/** Resolves to an archive with the images of the Sites that differ. */
export function ensureApplicationImages(): Promise<string> {
  const source = readFileSync(join(import.meta.dirname, "application.ts"), "utf8");
  const { code } = transformSync("application.ts", source);
  const variants = [...applications, ...canaryApplications].map((each) => ({
    name: imageOf(each),
    user: each.user ?? "1000",
    env: [`TRAITS=${JSON.stringify(each.traits)}`, "PGCONNECT_TIMEOUT=5"],
  }));
  return ensureScriptImages(code, variants);
}

/** The namespace and the Site of a tenant, in a trial's own API group. `spec` has the fields that the tenant does not set. */
export function objectsOf(tenant: Tenant, id: string, spec: object): readonly [namespace: object, site: object] {
  const namespace = `${id}-${tenant.name}`;
  const labels = {
    ...(tenant.stage && { stage: `${tenant.stage}` }),
    ...(tenant.isCanary && { canary: "true" }),
    "pod-security.kubernetes.io/enforce": tenant.spec.restricted ? "restricted" : "baseline",
  };
  const metadata = { namespace, name: "shop" };
  return [
    { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace, labels } },
    { apiVersion: `${id}.example/v1`, kind: "Site", metadata, spec: { ...spec, ...tenant.spec } },
  ];
}
