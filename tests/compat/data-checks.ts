import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { main } from "@slipway/cli";
import type { JsonObject } from "@slipway/objects";
import { expect } from "vitest";
import type { HttpsClient } from "../support/control-plane-process.ts";
import { streams } from "../support/dev-run.ts";
import type { Fixture } from "./data-fixture.ts";
import { children, page } from "./data-kind-inputs.ts";

/** Every object is served with all that it had. Controllers may add to an object and rewrite its status. */
export async function expectServed(client: HttpsClient, served: Fixture["served"]): Promise<void> {
  for (const [path, { status: _, metadata, ...rest }] of Object.entries(served)) {
    const { resourceVersion: __, managedFields = [], ownerReferences, ...lasting } = metadata as JsonObject;
    const { body } = await client.send("GET", path);
    expect(body, path).toMatchObject({ ...rest, metadata: lasting });
    const managers = (managedFields as JsonObject[]).filter(({ subresource }) => subresource === undefined);
    const present: JsonObject[] = body.metadata.managedFields ?? [];
    for (const entry of managers) {
      const { time: _time, ...held } = entry;
      // The kinds' controller may already have added its record to an instance, and with that to its own entry.
      const isOwn = ({ manager, subresource }: JsonObject) => manager === entry.manager && subresource === undefined;
      if (entry.manager === "slipway-controller") expect(present.find(isOwn), path).toMatchObject(held);
      else expect(present, path).toContainEqual(entry);
    }
    if (!path.includes("/orphan")) expect(body.metadata.ownerReferences, path).toEqual(ownerReferences);
  }
}

/** Runs a command that must succeed against the server of `folder`, and returns what it printed. */
export async function slipway(folder: string, command: string): Promise<string> {
  const { host, stdout, stderr } = streams(folder);
  const args = [...command.split(" "), "--kubeconfig", join(folder, "data/kubeconfig")];
  expect(await main(args, host), stdout() + stderr()).toBe(0);
  return stdout() + stderr();
}

/** The stored bundle renders a lost child again, and that pass writes to no other child. */
export async function expectKindKept(client: HttpsClient, served: Fixture["served"]): Promise<void> {
  const get = async (path: string) => (await client.send("GET", path)).body;
  const [lost = "", ...others] = children;
  const patience = { timeout: 60_000 };
  const { uid } = (await get(lost)).metadata;
  await client.send("DELETE", lost);
  await expect.poll(async () => (await get(lost)).data, patience).toEqual(served[lost]?.data);
  const repaired = (await get(lost)).metadata.uid;
  expect(repaired).not.toBe(uid);
  // The status is written last in a pass.
  await expect
    .poll(async () => JSON.stringify((await get(page)).status.children), patience)
    .toContain(repaired.slice(0, 8));
  for (const path of others) {
    const { metadata, ...content } = served[path] ?? {};
    const { resourceVersion: _, ...lasting } = metadata as JsonObject; // a restored etcd counts anew
    const current = await get(path);
    expect(current, path).toEqual({ ...content, metadata: { ...lasting, resourceVersion: expect.any(String) } });
  }
  const { status } = await get(page);
  expect(served[page]).toMatchObject({ status: { revision: status.revision } });
  expect(status.conditions).toContainEqual(expect.objectContaining({ type: "Ready", status: "True" }));
}

/** The set that the release applied needs no change, and its record still tells what to prune. */
export async function expectSetKept(client: HttpsClient, folder: string): Promise<void> {
  const apply = (input: string) => slipway(folder, `apply ${input} --yes --set shop -n default`);
  expect(await apply("set")).toContain("0 created, 0 changed, 0 deleted, 2 unchanged");
  const settings = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "settings" }, data: { a: "3" } };
  writeFileSync(join(folder, "less.json"), JSON.stringify(settings));
  expect(await apply("less.json")).toContain("0 created, 1 changed, 1 deleted");
  expect((await client.send("GET", "/api/v1/namespaces/default/configmaps/settings")).body.data).toEqual({ a: "3" });
}
