import { type KindDefinition, previewKind } from "@slipway/kinds/controller";
import type { KubeClient } from "@slipway/objects";
import { expect, test } from "vitest";
import { patience, stateOf } from "../support/platform.ts";
import { embedded, usePlatform } from "../support/sites.ts";

const platform = usePlatform(embedded);
const next = { config: { release: "2" } };

test("a preview reports progress while it reads, and then for each instance", async () => {
  const { admin, renderer } = platform();
  const kind = await platform().publish();
  await Promise.all(["a", "b"].map((name) => kind.ready({ hasPods: false }, name)));
  const steps = new Set<string>();
  const onProgress = (done: number, total: number) => steps.add(`${done} of ${total}`);
  await previewKind(kind.with(next) as KindDefinition, admin, renderer, { onProgress });
  expect([...steps]).toEqual(["0 of 2", "1 of 2", "2 of 2"]);
});

test("a kind that is not served yet has no instances, unless the controller has counted some", async () => {
  const { admin, renderer } = platform();
  const kind = await platform().publish();
  const early: KubeClient = {
    ...admin,
    list: (listed, options) =>
      admin.list(listed.kind === kind.kind.kind ? { ...listed, version: "v9" } : listed, options),
  };
  const preview = () => previewKind(kind.with(next) as KindDefinition, early, renderer);
  expect(await preview()).toMatchObject({ total: 0, refusals: [] });
  await kind.ready({ hasPods: false });
  await expect.poll(() => preview().then(() => "", String), patience).toContain("no such kind");
});

test.each(["child", "lookup"])(
  "a %s of a kind that is not served shows in the plan, and reaches one instance",
  async (use) => {
    const { admin, renderer } = platform();
    const kind = await platform().publish("unserved");
    await Promise.all(["a", "b", "c"].map((name) => kind.ready({}, name)));
    const settings = { config: { use }, rollout: { progressDeadlineSeconds: 1 } };
    const { moving } = await previewKind(kind.with(settings) as KindDefinition, admin, renderer);
    expect(moving.map(({ waits }) => waits)).toEqual(Array(3).fill(expect.stringContaining("does not serve")));
    await kind.reach(await kind.republish(settings), "False RolloutStopped, stalled", "does not serve");
    expect((await kind.list(kind.kind)).filter((each) => stateOf(each) === "True Ready")).toHaveLength(2);
  },
);

test("a preview leaves out an instance whose deletion begins after the list", async () => {
  const { admin, renderer } = platform();
  const kind = await platform().publish();
  await Promise.all(["stays", "goes"].map((name) => kind.ready({ hasPods: false }, name)));
  const goes = kind.at(kind.kind, "goes");
  await admin.patch(goes, [{ op: "add", path: "/metadata/finalizers", value: ["example.com/hold"] }]);
  const deleting: KubeClient = {
    ...admin,
    async *watch(watched, options) {
      if (watched.kind === goes.kind) await admin.delete(goes);
      yield* admin.watch(watched, options);
    },
  };
  const { moving } = await previewKind(kind.with(next) as KindDefinition, deleting, renderer);
  expect(moving.map(({ instance }) => instance)).toEqual([`${kind.namespace}/stays`]);
});

test("the children that a pending edit drops are not blamed on the revision", async () => {
  const { admin, renderer } = platform();
  const kind = await platform().publish();
  await kind.ready({ hasPods: false, settingsName: "old" });
  await platform().controller[Symbol.asyncDispose]();
  const edit = { hasPods: false, settingsName: "new" };
  await kind.order(edit);
  let caughtUp: Promise<unknown> | undefined;
  const slow: typeof renderer = {
    ...renderer,
    async render(...args) {
      caughtUp ??= platform()
        .restart()
        .then(() => kind.ready(edit));
      await caughtUp;
      return renderer.render(...args);
    },
  };
  const guarding = kind.with({ ...next, holdsData: ["configmaps"] });
  const { moving } = await previewKind(guarding as KindDefinition, admin, slow);
  expect(moving.map(({ failure }) => failure)).toEqual([undefined]);
});
