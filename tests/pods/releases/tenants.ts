/** The Sites to which a trial releases its change. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { transformSync } from "oxc-transform";
import { ensureScriptImages, images } from "../../../testbed/src/index.ts";
import type { Traits } from "./application.ts";

export interface Tenant {
  readonly name: string;
  readonly stage: 1 | 2 | 3;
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
const imageOf = (name: string): string => `images.test/application-${name}:1`;

const applications: readonly (Tenant & { readonly traits: Traits; readonly user?: string })[] = [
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

export const differentTenants: readonly Tenant[] = applications.map(({ name, stage, spec }) => ({
  name,
  stage,
  spec: { ...spec, image: imageOf(name) },
}));

/** The different tenants, of whom two lose one request in five, at random. */
export const lossyTenants: readonly Tenant[] = differentTenants.map((tenant) => {
  const env = [...(tenant.spec.env ?? []), { name: "LOST_SHARE", value: "0.2" }];
  return ["a", "d"].includes(tenant.name) ? { ...tenant, spec: { ...tenant.spec, env } } : tenant;
});

/** Resolves to an archive with the images of the different tenants. */
export function ensureApplicationImages(): Promise<string> {
  const source = readFileSync(join(import.meta.dirname, "application.ts"), "utf8");
  const { code } = transformSync("application.ts", source);
  const variants = applications.map(({ name, traits, user = "1000" }) => ({
    name: imageOf(name),
    user,
    env: [`TRAITS=${JSON.stringify(traits)}`, "PGCONNECT_TIMEOUT=5"],
  }));
  return ensureScriptImages(code, variants);
}
