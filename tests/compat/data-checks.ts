import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { main } from "@slipway/cli";
import type { JsonObject } from "@slipway/objects";
import { expect } from "vitest";
import type { HttpsClient } from "../support/control-plane-process.ts";
import { streams } from "../support/dev-run.ts";
import type { Fixture } from "./data-fixture.ts";

/** Every object is served with all that it had. Controllers may add to an object and rewrite its status. */
export async function expectServed(client: HttpsClient, served: Fixture["served"]): Promise<void> {
  for (const [path, { status: _, metadata, ...rest }] of Object.entries(served)) {
    const { resourceVersion: __, managedFields = [], ownerReferences, ...lasting } = metadata as JsonObject;
    const { body } = await client.send("GET", path);
    expect(body, path).toMatchObject({ ...rest, metadata: lasting });
    const managers = (managedFields as JsonObject[]).filter(({ subresource }) => subresource === undefined);
    expect(body.metadata.managedFields ?? [], path).toEqual(expect.arrayContaining(managers));
    if (!path.includes("/orphan")) expect(body.metadata.ownerReferences, path).toEqual(ownerReferences);
  }
}

/** The set that the release applied needs no change, and its record still tells what to prune. */
export async function expectSetKept(client: HttpsClient, folder: string): Promise<void> {
  async function apply(input: string): Promise<string> {
    const { host, stdout, stderr } = streams(folder);
    const target = ["--set", "shop", "-n", "default", "--kubeconfig", join(folder, "data/kubeconfig")];
    expect(await main(["apply", join(folder, input), "--yes", ...target], host), stderr()).toBe(0);
    return stdout() + stderr();
  }
  expect(await apply("set")).toContain("0 created, 0 changed, 0 deleted, 2 unchanged");
  const settings = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "settings" }, data: { a: "3" } };
  writeFileSync(join(folder, "less.json"), JSON.stringify(settings));
  expect(await apply("less.json")).toContain("0 created, 1 changed, 1 deleted");
  expect((await client.send("GET", "/api/v1/namespaces/default/configmaps/settings")).body.data).toEqual({ a: "3" });
}
