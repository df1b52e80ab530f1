/** Instances that go down after their wave, and the fixes and undos that follow. */

import { main } from "@slipway/cli";
import { kindsNamespace, resumeRollout, undoRollout } from "@slipway/kinds/controller";
import type { KubeClient, ObjectRef } from "@slipway/objects";
import { describe, expect, test } from "vitest";
import { startTestCluster } from "../../../packages/cli/src/testing.ts";
import { streams } from "../../support/dev-run.ts";
import { kindFolder } from "../../support/kind-folder.ts";
import { backUp, restore } from "../../support/restore.ts";
import { kinds, type Live, type PublishedKind, patience, stateOf } from "../support/platform.ts";
import { embedded, usePlatform } from "../support/sites.ts";

/** A ConfigMap waits with the releases in its `waitsWith`, and fails with those in its `failsWith`. */
const lists = (field: string) => `(has(data.${field}) && data.${field}.contains(data.release))`;
const readiness = [
  { apiVersion: "v1", kind: "ConfigMap", current: `!${lists("waitsWith")}`, failed: lists("failsWith") },
];
const setData = (client: KubeClient, ref: ObjectRef, field: string, value: string) =>
  client.patch(ref, [{ op: "add", path: `/data/${field}`, value }], { fieldManager: "test" });

describe("the controller", () => {
  const platform = usePlatform(embedded);
  const set = (app: PublishedKind, name: string, field: string, value: string) =>
    setData(platform().admin, app.at(kinds.configMap, name), field, value);
  const releases = async (app: PublishedKind) =>
    (await app.list(kinds.configMap)).map(({ data }) => data.release).join("");
  const change = (app: PublishedKind, how: typeof resumeRollout | typeof undoRollout) =>
    expect
      .poll(async () => how((await app.get(app.ref)) as Live, platform().admin).then(() => true), patience)
      .toBe(true);

  /** Release 2 has passed `a`, and waits for `b`. */
  async function inSecondWave() {
    const app = await platform().publish();
    for (const name of "abc") await app.ready({ hasPods: false }, name);
    await set(app, "b", "waitsWith", "2");
    await app.republish({ readiness, config: { release: "2" }, rollout: { maxWave: 1 } });
    await app.reach(app.at(app.kind, "b"), "False Waiting");
    return app;
  }

  async function withFirstWaveDown() {
    const app = await inSecondWave();
    await set(app, "a", "failsWith", "2");
    await app.reach(app.at(app.kind, "a"), "False Waiting, stalled");
    await set(app, "b", "waitsWith", "");
    await app.reach(app.ref, "False RollingOut", /\/a moved earlier and must recover first: ConfigMap/);
    expect(await releases(app)).toBe("221");
    return app;
  }

  test("goes on when an earlier wave recovers", async () => {
    const app = await withFirstWaveDown();
    await set(app, "a", "failsWith", "");
    await app.reach(app.ref, "True Ready", "3 of 3");
  });

  test("stops at the deadline, whoever leads by then, and resume excuses the instance", async () => {
    const app = await withFirstWaveDown();
    platform().clock.advance(400_000);
    await platform().restart();
    platform().clock.advance(200_000);
    await app.reach(
      app.ref,
      "False RolloutStopped, stalled",
      "/a moved earlier and did not recover within 600 seconds",
    );
    await change(app, resumeRollout);
    await app.reach(app.ref, "True Ready", "3 of 3");
    await set(app, "a", "failsWith", "23");
    await app.reach(await app.republish({ config: { release: "3" } }), "True Ready", "3 of 3");
  });

  test("notices what went down while there was no leader", async () => {
    const app = await inSecondWave();
    await platform().controller[Symbol.asyncDispose]();
    await set(app, "b", "waitsWith", "");
    await set(app, "a", "waitsWith", "2");
    await platform().restart();
    await app.reach(app.ref, "False RollingOut", "/a moved earlier");
    expect(await releases(app)).toBe("221");
  });

  test("does not count a tenant's later edit", async () => {
    const app = await inSecondWave();
    await app.reach(await app.order({ misbehaves: "throw" }, "a"), "False RenderFailed, stalled");
    await set(app, "b", "waitsWith", "");
    await app.reach(app.ref, "True Ready", "3 of 3");
  });

  test("notes whose children a revision has changed", async () => {
    const app = await platform().publish();
    for (const note of "ab") await app.ready({ note, password: true, public: true }, note);
    await app.reach(await app.republish({ config: { release: "2", only: "b" } }), "True Ready");
    expect((await app.list(app.kind)).map(({ status }) => status.revisionChange.state)).toEqual([
      "Unchanged",
      "Changed",
    ]);
  });

  test("still tries a fix on the broken after a restore, and undoes both attempts", async () => {
    const { admin } = platform();
    const app = await withFirstWaveDown();
    await set(app, "a", "failsWith", "23");
    const revisions = (await backUp(admin, [kinds.revision], { namespace: kindsNamespace })).filter(
      ({ metadata }) => metadata.ownerReferences?.[0]?.name === app.ref.name,
    );
    const tenant = await backUp(admin, [kinds.configMap, app.kind], { namespace: app.namespace });
    const definition = (await app.get(app.ref)) as Live;
    await app.remove();
    await app.gone(app.ref);
    await expect.poll(() => releases(app), patience).toBe("");
    await restore(admin, [...revisions, ...tenant, definition], { keepsManagers: true });
    await app.reach(app.at(app.kind, "a"), "False Waiting, stalled");
    for (const name of "bc") await app.reach(app.at(app.kind, name), "True Ready");
    await app.reach(
      await app.republish({ config: { release: "3" } }),
      "False RolloutStopped, stalled",
      "/a: ConfigMap",
    );
    expect(await releases(app)).toBe("321");
    await change(app, undoRollout);
    await expect.poll(() => releases(app), patience).toBe("111");
  });
});

const folder = kindFolder();

test("neither apply nor undo succeeds while an instance is down that an abandoned revision broke", async () => {
  const write = (release: number) =>
    folder.kind(
      "thing.ts",
      `spec: { type: "object", properties: {} }, creates: ["configmaps"], readiness: ${JSON.stringify(readiness)}, rollout: { maxWave: 1 },
      render(chart, { name }) {
        new ApiObject(chart, "map", { apiVersion: "v1", kind: "ConfigMap", metadata: { name }, data: { release: "${release}" } });
      }`,
    );
  await using cluster = await startTestCluster({ definitions: [write(1)] });
  const { client } = cluster;
  const env = { KUBECONFIG: folder.write("kubeconfig", cluster.kubeconfig) };
  const slipway = async (...args: string[]) => {
    const { host, stdout, stderr } = streams(folder.path);
    return `${await main(args, { ...host, env })} ${stdout()}${stderr()}`;
  };
  const apply = (release: number, ...flags: string[]) => slipway("apply", write(release), "--yes", ...flags);
  const place = { namespace: "default" };
  const ready = (name: string) =>
    cluster.reach(
      { group: "acme.example", version: "v1", kind: "Thing", ...place, name },
      (each) => stateOf(each) === "True Ready",
    );
  const order = async (name: string) => {
    await client.create({ apiVersion: "acme.example/v1", kind: "Thing", metadata: { ...place, name }, spec: {} });
    await ready(name);
  };
  const failWith = (releases: string) =>
    setData(client, { ...kinds.configMap, ...place, name: "b" }, "failsWith", releases);
  const releases = async () =>
    (await client.list(kinds.configMap, place)).items.map((each: Live) => each.data.release).join("");

  for (const name of "abc") await order(name);
  await failWith("23");
  expect(await apply(2)).toMatch(/^1 .*stopped at default\/b \(RolloutStopped\)/s);
  expect(await apply(3)).toMatch(/^1 .*stopped at default\/b \(RolloutStopped\)/s);
  await order("d");
  expect(await releases()).toBe("2311");

  await failWith("123");
  const stillDown = /^1 .*not ready with the earlier code either: default\/b/s;
  expect(await slipway("kinds", "undo", "Thing")).toMatch(stillDown);
  expect(await releases()).toBe("1111");
  expect(await slipway("kinds", "undo", "Thing")).toMatch(stillDown);
  expect(await apply(2)).toMatch(/^1 .*was withdrawn.*slipway\/withdrawn/s);
  cluster.clock.advance(601_000);
  expect(await apply(1)).toMatch(/^1 .*stopped at default\/b \(RolloutStopped\)/s);

  expect(await apply(4)).toMatch(/^0 .*4 of 4 instances/s);
  expect(await releases()).toBe("4444");
});
