import type { KubeClient } from "@slipway/objects";
import { describe, expect, test } from "vitest";
import { kinds, type Platform, type PublishedKind, patience, stateOf } from "../support/platform.ts";

const names = ["a", "b", "c", "d"];

/** New instances that wait together in one namespace, and share the lists that check their children's names. */
export function burstCases(open: () => Platform): void {
  /** Orders the instances while no controller runs, and starts one whose client for children has these changes. */
  async function orderAtOnce(app: PublishedKind, change: (client: KubeClient) => Partial<KubeClient>, spec = {}) {
    await open().controller[Symbol.asyncDispose]();
    for (const name of names) await app.order(spec, name);
    const client = await open().site.asController();
    await open().restart({ ...client, as: (user) => ({ ...client.as(user), ...change(client.as(user)) }) });
    return { [Symbol.asyncDispose]: () => open().restart() };
  }
  const states = async (app: PublishedKind) => (await app.list(app.kind)).map(stateOf);
  const taken = "False NotOwned, stalled";
  const ready = "True Ready";

  describe("many new instances", () => {
    test("need no get for a free name, and one whose name is taken gets no child", async () => {
      const app = await open().publish();
      const metadata = { namespace: app.namespace, name: "b" };
      await open().admin.create({ apiVersion: "v1", kind: "ConfigMap", metadata });
      const read = new Set<string>();
      await using _ = await orderAtOnce(app, (client) => ({
        get(ref, options) {
          // The kinds of an earlier test may still be on their way out.
          if (ref.namespace === app.namespace && ref.kind !== "Secret") read.add(ref.name);
          return client.get(ref, options);
        },
      }));
      await expect.poll(() => states(app), patience).toEqual([ready, taken, ready, ready]);
      expect([...read]).toEqual(["b"]);
      expect(await app.names(kinds.deployment)).toEqual(["a", "c", "d"]);
    });

    test.each([
      ["ConfigMap", {}],
      ["Service", { spec: { ports: [{ port: 80 }] } }],
    ])("leave a %s alone that takes a name after the list", async (kind, rest) => {
      const app = await open().publish();
      const body = { apiVersion: "v1", kind, metadata: { namespace: app.namespace, name: "c" }, ...rest };
      let theirs: unknown;
      await using _ = await orderAtOnce(
        app,
        (client) => ({
          async listMetadata(listed, options) {
            const list = await client.listMetadata(listed, options);
            if (listed.kind === kind) theirs ??= await open().admin.create(body);
            return list;
          },
        }),
        { public: true },
      );
      await expect.poll(() => states(app), patience).toEqual([ready, ready, taken, ready]);
      expect(await app.child({ group: "", version: "v1", kind }, "c")).toEqual(theirs);
    });

    test("and a later one leave an object alone that takes a name after its get", async () => {
      const app = await open().publish();
      const body = { apiVersion: "v1", kind: "ConfigMap", metadata: { namespace: app.namespace, name: "shop" } };
      let theirs: unknown;
      await using _ = await orderAtOnce(
        app,
        (client) => ({
          async get(ref, options) {
            const found = await client.get(ref, options);
            if (ref.kind === body.kind && ref.name === "shop") theirs ??= await open().admin.create(body);
            return found;
          },
        }),
        { hasPods: false },
      );
      await expect.poll(() => states(app), patience).toEqual(names.map(() => ready));
      await app.reach(await app.order({ hasPods: false }), taken);
      expect(await app.child(kinds.configMap)).toEqual(theirs);
    });

    test("cannot share a name", async () => {
      const app = await open().publish();
      await using _ = await orderAtOnce(app, () => ({}), { hasPods: false, settingsName: "shared" });
      await expect.poll(async () => (await states(app)).sort(), patience).toEqual([taken, taken, taken, ready]);
    });

    test("read each name if the list fails", async () => {
      const app = await open().publish();
      const listMetadata = () => Promise.reject(new Error("cut off"));
      await using _ = await orderAtOnce(app, () => ({ listMetadata }), { hasPods: false });
      await expect.poll(() => states(app), patience).toEqual(names.map(() => ready));
    });
  });
}
