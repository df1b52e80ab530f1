import { ApiStatusError, failure, type KubeClient } from "@slipway/objects";
import { untilAborted } from "@slipway/objects/cluster";
import { expect, test, vi } from "vitest";
import { kinds, patience, stateOf } from "../support/platform.ts";
import { embedded, usePlatform } from "../support/sites.ts";

const platform = usePlatform(embedded);

/**
 * Starts a controller whose list of the children of one kind lasts until the result is called.
 *
 * @param forbidden a kind of children that it may not watch
 */
async function restartSlowly(slowKind = "ConfigMap", forbidden?: string): Promise<() => void> {
  let release = () => {};
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  const slow = (client: KubeClient): KubeClient => ({
    ...client,
    as: (user) => slow(client.as(user)),
    async *watch(kind, options) {
      if (kind.kind === forbidden && options?.labelSelector) throw new ApiStatusError(failure("Forbidden", "no right"));
      if (kind.kind === slowKind && options?.labelSelector) await untilAborted(released, options.signal);
      yield* client.watch(kind, options);
    },
  });
  await platform().restart(slow(await platform().site.asController()));
  return release;
}

test("an edit does not wait until a new leader has listed all children, keeps its password and prunes", async () => {
  const kind = await platform().publish();
  await kind.ready({ password: true, settingsName: "old" });
  const password = (await kind.child(kinds.secret))?.data;
  const release = await restartSlowly();

  await kind.ready({ password: true, settingsName: "new", image: "web:2" });
  expect(await kind.names(kinds.configMap)).toEqual(["new"]);
  expect((await kind.child(kinds.secret))?.data).toEqual(password);
  expect(JSON.stringify((await kind.child(kinds.deployment))?.spec)).toContain("web:2");

  // What was read ahead is not kept: once the list is complete, a deleted child is noticed.
  await platform().admin.delete(kind.at(kinds.configMap, "new"));
  release();
  await expect.poll(() => kind.names(kinds.configMap), patience).toEqual(["new"]);
});

/** Edits an instance while nobody leads, and returns what the next leader then does with ConfigMaps, in order. */
async function editBetweenLeaders(holdWrites: (order: readonly string[]) => unknown): Promise<string[]> {
  const kind = await platform().publish();
  await kind.ready({ hasPods: false });
  await platform().controller[Symbol.asyncDispose]();
  const edited = await kind.order({ hasPods: false, note: "edited" });
  const [client, order] = [await platform().site.asController(), [] as string[]];
  const noting = (own: KubeClient): KubeClient => ({
    ...own,
    async apply(object, options) {
      await holdWrites(order);
      if (!options.dryRun) order.push("write");
      return own.apply(object, options);
    },
    watch(watched, options) {
      if (watched.kind === "ConfigMap" && options?.labelSelector) order.push("list");
      return own.watch(watched, options);
    },
  });
  platform().stopTime();
  await platform().restart({
    ...client,
    as: (user) => (user.name.endsWith(kind.ref.name) ? noting(client.as(user)) : client.as(user)),
  });
  await kind.reach(edited, "True Ready");
  await expect.poll(() => order, patience).toContain("list");

  await platform().restart();
  return order;
}

test("a new leader serves a waiting edit before it lists all children", async () => {
  expect(await editBetweenLeaders(() => {})).toEqual(["write", "list"]);
});

test("an edit that hangs does not keep a new leader from listing the children", async () => {
  const untilListed = (order: readonly string[]) =>
    vi.waitUntil(() => {
      platform().clock.advance(500);
      return order.includes("list");
    }, patience);
  expect(await editBetweenLeaders(untilListed)).toEqual(["list", "write"]);
});

test("a new instance waits for the whole list, in which it may find objects to inherit", async () => {
  const kind = await platform().publish();
  await kind.ready({ hasPods: false });
  const release = await restartSlowly();

  const added = await kind.order({ hasPods: false, password: true }, "added");
  await kind.ready({ hasPods: false, note: "edited later" });
  expect(stateOf(await kind.get(added))).toBe("not reconciled");
  expect(await kind.names(kinds.secret)).toEqual([]);

  release();
  await expect.poll(async () => stateOf(await kind.get(added)), patience).toBe("True Ready");
});

test("a deleted instance waits for the list of its children, although another resource may not be watched", async () => {
  const kind = await platform().publish();
  await kind.ready({ migration: "true" });
  await kind.ready({ hasPods: false }, "witness");
  const [shop, witness] = [kind.at(kind.kind, "shop"), kind.at(kind.kind, "witness")];
  const release = await restartSlowly("Deployment", "Secret");

  await platform().admin.delete(shop);
  await kind.reach(witness, "False NotAllowed, stalled", "cannot watch");
  expect((await kind.get(shop))?.metadata.finalizers).toEqual(["slipway/children"]);

  release();
  await expect.poll(() => kind.get(shop), patience).toBeUndefined();
  await platform().restart();
});

const names = Array.from({ length: 24 }, (_, index) => `app-${index + 10}`);

test("a child that is deleted is repaired before its instance's routine turn", async () => {
  const kind = await platform().publish();
  await Promise.all(names.map((name) => kind.ready({ hasPods: false }, name)));
  const last = kind.at(kinds.configMap, "app-33");
  const client = await platform().site.asController();
  let [passes, repairedAfter] = [0, 0];
  const noting: KubeClient = {
    ...client,
    as: (user) => ({
      ...client.as(user),
      apply(object, options) {
        repairedAfter = passes;
        return client.as(user).apply(object, options);
      },
    }),
  };
  await using _ = await platform().leadByHand(noting, () => {
    if (++passes === 1) void platform().admin.delete(last);
  });
  await expect.poll(() => repairedAfter, patience).toBeGreaterThan(0);
  expect(repairedAfter).toBeLessThan(names.length - 1);
});

test("during a rollout, instances outside the wave cause no passes over the definition", async () => {
  const kind = await platform().publish();
  await Promise.all(names.map((name) => kind.ready({ hasPods: false }, name)));
  await kind.republish({ config: { release: "2" }, rollout: { minReadySeconds: 3_600 } });
  await kind.reach(kind.ref, "False RollingOut", "to stay ready");
  const client = await platform().site.asController();
  let [definitionPasses, instancePasses] = [0, 0];
  const counting: KubeClient = {
    ...client,
    kinds(options) {
      definitionPasses += 1; // each asks once
      return client.kinds(options);
    },
  };
  await using _ = await platform().leadByHand(counting, () => instancePasses++);
  await expect.poll(() => instancePasses, patience).toBeGreaterThanOrEqual(names.length);
  expect(definitionPasses).toBeLessThan(names.length);

  const before = definitionPasses;
  await Promise.all(names.slice(1).map((name) => kind.ready({ hasPods: false, note: "edited" }, name)));
  expect(definitionPasses).toBe(before);
});
