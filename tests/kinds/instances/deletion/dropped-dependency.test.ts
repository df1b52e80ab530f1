import { expect, test } from "vitest";
import { isReady, moduleOf, refs, startWith } from "../../support/operator-cluster.ts";

test("what an edit drops goes at once, unless a child that stays has depended on it", async () => {
  const module = moduleOf(
    `const web = settings("web");
    readyWhen(web, () => spec.isUp || "it is down");
    if (spec.hasCache) web.addDependency(settings("cache"));
    if (spec.hasCache) settings("ingress");
    if (spec.hasRoute) settings("route").addDependency(settings("gateway"));`,
  );
  await using cluster = await startWith([module], { isUp: true, hasCache: true, hasRoute: true });
  const exists = async (name: string) => (await cluster.client.get(refs.settings(name))) !== undefined;
  const edit = async (spec: Record<string, boolean>, text: string) => {
    await cluster.edit(refs.thing, { spec });
    await cluster.says(text);
  };
  await cluster.reach(refs.thing, isReady);
  await edit({ isUp: false, hasCache: false }, "it is down");
  await edit({ again: true }, "it is down");
  expect([await exists("cache"), await exists("ingress")]).toEqual([true, false]);
  await edit({ isUp: true }, "All children are ready");
  expect(await exists("cache")).toBe(false);
  await edit({ isUp: false, hasRoute: false }, "it is down");
  expect([await exists("route"), await exists("gateway")]).toEqual([false, false]);
});
