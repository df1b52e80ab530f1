import { readFileSync } from "node:fs";
import { join } from "node:path";
import { main } from "@slipway/cli";
import { connect } from "@slipway/deploy/node";
import type { JsonObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { kindDefinitionCrd } from "../../packages/kinds/src/definition/kind-definition-crd.ts";
import { startRealCluster } from "../../testbed/src/index.ts";
import { streams } from "../support/dev-run.ts";
import { kindFolder } from "../support/kind-folder.ts";

const folder = kindFolder();
const write = (...args: string[]): Promise<number> => main(["kinds", "schemas", ...args], streams(folder.path).host);
const read = (path: string): string => readFileSync(join(folder.path, path), "utf8");

test("kube-apiserver accepts the CRD, returns it to an administrator, and its fields to a user without rights", async () => {
  const [crd, schema] = ["crds/shops.acme.example.yaml", "acme.example/shop_v1.json"];
  expect(await write(join(import.meta.dirname, "shop.ts"))).toBe(0);
  await using cluster = await startRealCluster();
  await using client = await connect({ kubeconfig: cluster.kubeconfig });
  for (const each of [kindDefinitionCrd, parse(read(`schemas/${crd}`))]) await client.create(each);
  const kubeconfig = parse(readFileSync(cluster.kubeconfig, "utf8"));
  kubeconfig.users[0].user.as = "ann";
  const ann = folder.write("ann.json", JSON.stringify(kubeconfig));

  await expect.poll(() => write("-o", "ann", "--kubeconfig", ann)).toBe(0);
  expect(read(`ann/${crd}`)).not.toContain("deprecationWarning"); // only the CRD itself has it
  expect(parse(read(`ann/${schema}`)).properties.spec).toEqual(parse(read(`schemas/${schema}`)).properties.spec);
  expect(await write("-o", "admin", "--kubeconfig", cluster.kubeconfig)).toBe(0);
  expect(read(`admin/${crd}`)).toBe(read(`schemas/${crd}`));

  // The JSON Schema allows null where server-side apply does.
  const shop = { apiVersion: "acme.example/v1", kind: "Shop", metadata: { name: "one", namespace: "default" } };
  const apply = (spec: JsonObject): Promise<unknown> =>
    client.apply({ ...shop, spec: { host: "a.apps.example", ...spec } }, { fieldManager: "tenant" });
  await expect(apply({ share: null })).rejects.toThrow(/spec\.share.*must be of type number/);
  expect(await apply({ tier: null })).toMatchObject({ spec: { tier: "free" } });
});
