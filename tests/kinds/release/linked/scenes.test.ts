/** How a release of linked kinds moves, case by case. */

import { describe, expect, onTestFailed, test } from "vitest";
import type { Live } from "../../support/live.ts";
import { Platform } from "./platform.ts";

const lab = { namespaceSelector: "tier=lab" };
const staged = { stages: [lab, { approval: true }] };
const trees = ["lab/a", "bank/b", "bank/c"];

async function start(settings: Parameters<typeof Platform.start>[0] = {}, keys = trees): Promise<Platform> {
  const platform = await Platform.start(settings);
  onTestFailed(() => void process.stdout.write(`${platform.trace.join("\n")}\n`));
  await platform.withShops(...keys);
  platform.moves.length = 0;
  return platform;
}

async function after(platform: Platform, step: Promise<unknown>): Promise<string> {
  expect(await step).toBeUndefined();
  await platform.rest();
  return platform.releases(...trees);
}

/** Runs the first command of that verb in a kind's message. */
const advised = (platform: Platform, kind: "Store" | "Shop", verb: string) =>
  platform.run(
    new RegExp(`slipway kinds (${verb} [^,.[]*)`).exec(platform.says(kind))?.[1]?.trim() ?? platform.says(kind),
  );

test("a Store that a sync drops from creates follows the stages of its Shop, also under a new leader", async () => {
  await using platform = await start({ Shop: staged });
  const { Shop: shop } = platform.build({ Shop: { release: 1 } });
  const creates = shop.spec.creates.filter((name: string) => !name.startsWith("stores"));
  await platform.sync({ ...shop, spec: { ...shop.spec, creates } });
  platform.controller.start();
  expect(await after(platform, platform.publish({ Store: 1 }))).toBe("100 000 000");
  expect(platform.says("Shop")).toContain('NotAllowed: Put "stores.acme.example" back into `creates`');
  expect(await after(platform, platform.sync(shop))).toBe("101 000 000");
});

describe("the order", () => {
  test("a tree gets all of a release, inner instances first, before the next tree gets any", async () => {
    await using platform = await start();
    expect(await after(platform, platform.publish({ Shop: 1, Front: 1, Store: 1 }, 1_000))).toBe("111 111 111");
    expect(platform.moves.map(({ kind, tree }) => `${kind} ${tree}`)).toEqual([
      ...["Store bank/b", "Front bank/b", "Shop bank/b"],
      ...["Store", "Front", "Shop"].flatMap((kind) => [expect.stringContaining(kind), expect.stringContaining(kind)]),
    ]);
  });

  test("the root is judged once the outer code has followed the inner", async () => {
    await using platform = await start();
    const code = { release: 1, protocol: 1 };
    expect(await after(platform, platform.publish({ Store: code, Shop: code }))).toBe("101 101 101");
    expect(platform.down).toEqual([]);
  });

  test("a root with many Stores moves one, two, four", async () => {
    await using platform = await start({}, []);
    await platform.order("lab/a", { stores: 8 });
    await platform.rest();
    const waves = new Map<number, number>();
    platform.listeners.push(
      (move) => move && waves.set(Math.floor(Date.now() / 1_000), (waves.get(Math.floor(Date.now() / 1_000)) ?? 0) + 1),
    );
    await after(platform, platform.publish({ Store: 1 }));
    expect([...waves.values()]).toEqual([1, 2, 4, 1]);
  });

  test("an instance that a moved tree gains gets the release, and one in another tree does not", async () => {
    await using platform = await start({ Shop: staged });
    await after(platform, platform.publish({ Store: 1, Shop: { release: 1, addsStore: true } }));
    await after(platform, platform.order("bank/b", { stores: 2 }));
    expect(platform.moves.filter(({ isNew }) => isNew).map(({ key, code }) => `${key} ${code.release}`)).toEqual([
      "lab/a-1 1",
      "bank/b-1 0",
    ]);
  });

  test("an outer revision follows an earlier release of what it nests, and not a later one", async () => {
    await using platform = await start({ Store: staged, Front: staged });
    await after(platform, platform.publish({ Store: 1 }));
    expect(await after(platform, platform.publish({ Shop: 2 }))).toBe("102 000 000");
    expect(platform.says("Shop")).toMatch(/^Ready.*waiting for the release of Store in namespace bank/);
    await after(platform, platform.publish({ Front: 3 }));
    expect(await after(platform, platform.run("approve Store"))).toBe("132 102 102");
  });

  test("a cluster-scoped root comes last, judges its trees, and passes on its approval", async () => {
    await using platform = await start({ Mall: { stages: [{ approval: true }] } }, []);
    await platform.order("m", { namespaces: ["lab", "bank"] }, "Mall");
    await platform.rest();
    platform.moves.length = 0;
    await after(platform, platform.publish({ Mall: 1, Shop: 1 }));
    expect(platform.moves).toEqual([]);
    await after(platform, advised(platform, "Shop", "approve"));
    expect(platform.moves.map(({ key }) => key)).toEqual(["bank/mbank", "lab/mlab", expect.stringMatching(/m$/)]);
  });
});

describe("a bad release", () => {
  test.for(["misleads", "whispers", "crashes"] as const)(
    "of a Store that %s takes one tree down, and a fix goes there first",
    async (flaw) => {
      await using platform = await start();
      await after(platform, platform.publish({ Store: { release: 1, flaw } }));
      expect([platform.down, platform.says("Store")]).toEqual([["bank/b"], expect.stringMatching(/^RolloutStopped/)]);
      await platform.publish({ Store: { release: 2, flaw } }, 0, staged);
      expect(await after(platform, Promise.resolve())).toBe("000 200 000");
      expect(await after(platform, platform.publish({ Store: 3 }))).toBe("300 300 000");
      expect(platform.down).toEqual([]);
    },
  );

  test("that is felt only later is held at its first tree by the root's minReadySeconds", async () => {
    await using platform = await start({ Shop: { minReadySeconds: 20 } });
    await platform.publish({ Store: 1 });
    await platform.time.pass(20_000);
    expect(platform.releases(...trees)).toBe("000 100 000");
  });

  test("is mended by the next revision of another of its kinds", async () => {
    await using platform = await start({ Shop: staged });
    await after(platform, platform.publish({ Store: { release: 1, protocol: 1 }, Shop: 1 }));
    expect(platform.down).toEqual(["lab/a"]);
    expect(await after(platform, platform.publish({ Shop: { release: 2, protocol: 1 } }))).toBe("102 000 000");
    expect([platform.down, platform.says("Store")]).toEqual([[], expect.stringContaining("waits for approval")]);
  });

  test("of an inner kind alone is mended by the outer code that its roots have lacked", async () => {
    await using platform = await start();
    await after(platform, platform.publish({ Store: { release: 1, protocol: 1 } }));
    expect(platform.down).toEqual(["bank/b"]);
    expect(await after(platform, platform.publish({ Shop: 2 }))).toBe("000 102 000");
    expect(await after(platform, platform.publish({ Shop: { release: 3, protocol: 1 } }))).toBe("103 103 103");
    expect(platform.down).toEqual([]);
  });

  test("that is rejected in one kind moves no other", async () => {
    await using platform = await start();
    expect(await after(platform, platform.publish({ Store: 1, Shop: { release: 1, flaw: "throws" } }))).toBe(
      "000 000 000",
    );
    expect(await after(platform, platform.publish({ Shop: 2 }))).toBe("102 102 102");
  });

  test("halts the kinds that nest it, and no later revision of another kind", async () => {
    await using platform = await start();
    await after(platform, platform.publish({ Store: { release: 1, flaw: "crashes" } }));
    expect(await after(platform, platform.publish({ Front: 2 }))).toMatch(/^020 1.0 020$/);
    await after(platform, platform.publish({ Shop: 3 }));
    expect(platform.says("Shop")).toContain("the nested kind Store, which is stopped");
    expect(await after(platform, platform.run("undo Store"))).toBe("020 023 020"); // it might have been the fix
    expect(await after(platform, advised(platform, "Shop", "resume"))).toBe("023 023 023");
  });

  test("is undone and resumed as a whole", async () => {
    await using platform = await start();
    await after(platform, platform.publish({ Store: 1, Front: 1, Shop: { release: 1, flaw: "crashes" } }));
    expect(await after(platform, advised(platform, "Shop", "undo"))).toBe("000 000 000");
    expect(platform.down).toEqual([]);
    expect(await after(platform, platform.run("resume Front --release"))).toBe("000 111 000");
    await after(platform, advised(platform, "Shop", "undo"));
    expect(await after(platform, advised(platform, "Store", "resume"))).toBe("000 111 000");
  });

  test("is not undone by half once another of its kinds has gone on", async () => {
    await using platform = await start();
    for (const codes of [{ Store: 1, Shop: 1 }, { Shop: 2 }, { Shop: 3 }])
      await after(platform, platform.publish(codes));
    expect(await platform.run("undo Store --release")).toMatch(
      /Shop that has been replaced.*slipway kinds undo Store$/,
    );
    expect(await after(platform, platform.run("undo Shop --release"))).toBe("102 102 102");
    expect(await after(platform, platform.run("undo Store"))).toBe("002 002 002");
  });

  test("that is undone in one kind goes no further in the others, until each is resumed", async () => {
    await using platform = await start();
    await after(platform, platform.publish({ Store: 1, Front: 1, Shop: { release: 1, flaw: "crashes" } }));
    expect(await after(platform, platform.run("undo Shop"))).toBe("000 110 000");
    expect(await after(platform, platform.run("resume Store"))).toBe("000 110 000");
    expect(await after(platform, platform.run("resume Front"))).toBe("110 110 110");
  });

  test("whose definitions are reverted one by one reaches no further tree", async () => {
    await using platform = await start();
    await after(platform, platform.publish({ Store: 1, Shop: { release: 1, flaw: "crashes" } }));
    expect(await after(platform, platform.publish({ Shop: 0, Store: 0 }, 4_000))).toBe("000 000 000");
    expect(new Set(platform.moves.map(({ tree }) => tree))).toEqual(new Set(["bank/b"]));
  });

  test.for([
    ["excuses", "", "111 111 111"],
    ["skips", " --skip bank/b", "111 000 111"],
  ] as const)("resume %s the whole tree", async ([, flags, expected]) => {
    await using platform = await start();
    const stop = platform.listeners.push((move) => {
      if (move?.kind !== "Shop" || move.tree !== "bank/b" || move.code.release !== 1) return;
      const shop = platform.find("Deployment", "bank/b-0.store");
      const value = { ...shop?.status, readyReplicas: 0, availableReplicas: 0 };
      const ref = {
        group: "apps",
        version: "v1",
        kind: "Deployment",
        namespace: "bank",
        name: "b-0.store",
        subresource: "status",
      };
      setTimeout(() =>
        platform.cluster.client.patch(ref, [{ op: "add", path: "/status", value }], { fieldManager: "workloads" }),
      );
    });
    expect(await after(platform, platform.publish({ Store: 1, Front: 1, Shop: 1 }))).toBe("000 111 000");
    platform.listeners.splice(stop - 1);
    expect(await after(platform, platform.run(`resume Shop --release${flags}`))).toBe(expected);
    expect(platform.says("Store")).toMatch(/^Ready/);
  });
});

describe("a bad release reaches no second tenant", () => {
  const three = { stages: [lab, { namespaceSelector: "tier=bank", approval: true }, { approval: true }] };
  const spread = ["lab/a", "bank/b", "free/c"];
  const misleads = { release: 2, flaw: "misleads" } as const;

  test("if their shared root is down already for a third", async () => {
    await using platform = await start({ Mall: {} }, []);
    await after(platform, platform.order("m", { namespaces: ["lab", "bank", "free"] }, "Mall"));
    await after(platform, platform.order("free/mfree", { isBroken: true }));
    await after(platform, platform.publish({ Store: misleads }));
    expect([platform.down, platform.says("Store")]).toEqual([
      ["bank/mbank", "free/mfree"],
      expect.stringContaining("which nests it"),
    ]);
  });

  test("with the return of another kind", async () => {
    await using platform = await start({ Shop: three }, spread);
    await after(platform, platform.publish({ Shop: 1 }));
    await after(platform, platform.run("approve Shop"));
    await after(platform, platform.publish({ Store: misleads, Shop: 0 }, 500));
    expect([platform.releases("bank/b"), platform.down]).toEqual(["000", ["lab/a"]]);
  });

  test("through an instance that a tree gains", async () => {
    await using platform = await start({ Shop: three }, spread);
    await after(platform, platform.publish({ Store: 1, Shop: 1 }));
    await after(platform, platform.run("approve Shop"));
    await after(platform, platform.publish({ Store: misleads }));
    await after(platform, platform.order("bank/b", { stores: 2 }));
    expect(platform.down).toEqual(["lab/a"]);
  });

  test("and its undo spares a kind that has returned to its stable revision", async () => {
    await using platform = await start();
    await after(platform, platform.publish({ Shop: 5 }));
    await after(platform, platform.publish({ Store: { release: 6, flaw: "crashes" }, Shop: 6 }));
    await after(platform, platform.publish({ Shop: 5 }));
    expect(await after(platform, platform.run("undo Store --release"))).toBe("005 005 005");
  });

  test("and stops no earlier release that still waits for a window", async () => {
    await using platform = await start({}, spread);
    await platform.time.during(platform.setWindow("bank", 10));
    for (const codes of [{ Store: 1 }, { Shop: 2 }, { Store: { release: 3, flaw: "crashes" } }] as const)
      await after(platform, platform.publish(codes));
    await after(platform, platform.run("undo Store"));
    expect(platform.says("Shop")).toContain("waits for the release of the nested kind Store, which is withdrawn");
  });

  test("and --skip names a tree by its root, which has no new revision", async () => {
    await using platform = await start({}, []);
    await after(platform, platform.order("bank/b", { stores: 2 }));
    await after(platform, platform.publish({ Store: misleads }));
    await after(platform, platform.run("resume Store --release --skip bank/b"));
    expect([platform.releases("bank/b"), platform.down]).toEqual(["0000", []]);
  });
});

describe("a tree that is not to blame", () => {
  test("goes last if it was down already, and holds up nothing", async () => {
    await using platform = await start();
    await after(platform, platform.order("bank/b", { isBroken: true }));
    expect(await after(platform, platform.publish({ Store: 1 }))).toBe("100 100 100");
    expect([platform.moves.at(-1)?.tree, platform.says("Store")]).toEqual(["bank/b", expect.stringMatching(/^Ready/)]);
  });

  test.for([
    ["does not count", ["lab/a"], "Ready", "100"],
    ["counts while no other has proved the revision", [], "RolloutStopped", "000"],
  ] as const)("a failure after an edit of the root %s", async ([, others, reason, expected]) => {
    await using platform = await start({ Shop: staged }, [...others, "lab/z", "bank/b"]);
    await after(platform, platform.publish({ Store: 1 }));
    await after(platform, platform.order("lab/z", { isBroken: true }));
    await platform.run("approve Shop");
    await platform.rest();
    expect([platform.says("Store").split(":")[0], platform.releases("bank/b")]).toEqual([reason, expected]);
  });

  test("stays as a whole while its root is paused or held", async () => {
    await using platform = await start();
    await platform.order("bank/b", {}, "Shop", { "slipway/paused": "true" });
    await after(platform, platform.publish({ Shop: 0 }, 0, { hold: ["lab"] }));
    expect(await after(platform, platform.publish({ Store: 1 }))).toBe("000 000 100");
    expect(platform.definitionOf("Store").metadata.annotations?.["slipway/rollout"]).toContain("lab/a-0");
    expect(await after(platform, platform.order("bank/b"))).toBe("000 100 100");
    expect(await after(platform, platform.publish({ Shop: 0 }, 0, {}))).toBe("100 100 100");
  });

  test("does not move if it was restored before its parent", async () => {
    await using platform = await start();
    const { metadata, status: _, ...store } = platform.find("Store", "lab/a-0") as Live;
    const annotations = {
      "slipway/record": JSON.stringify({ format: 1, uid: "former", namespace: "free", name: "a-0", children: [] }),
    };
    const copy = {
      ...store,
      metadata: { name: "a-0", namespace: "free", labels: metadata.labels, annotations },
    } as Live;
    await after(
      platform,
      platform.time.during(platform.cluster.client.create(copy)).then(() => undefined),
    );
    expect(await after(platform, platform.publish({ Store: 1 }))).toBe("100 100 100");
    expect(platform.releases("free/a")).toBe("0");
  });
});

describe("a skipped member", () => {
  test("keeps its tree from later outer code, until its own kind has a new revision", async () => {
    await using platform = await start();
    await platform.time.during(platform.setWindow("bank", 10));
    await after(platform, platform.publish({ Store: 1 }));
    await after(platform, platform.run("resume Store --skip bank/b-0"));
    await platform.time.during(platform.setWindow("bank", undefined));
    expect(await after(platform, platform.publish({ Shop: 2 }))).toBe("102 000 102");
    expect(await after(platform, platform.publish({ Store: 3 }))).toBe("302 302 302");
  });
});

describe("definitions that were built together", () => {
  const code = { release: 1, protocol: 1 };

  test("wait for each other, and resume goes on without a missing one", async () => {
    await using platform = await start();
    const built = platform.build({ Store: { release: 1 }, Shop: { release: 1 } });
    expect(await after(platform, platform.sync(built.Shop))).toBe("000 000 000");
    expect(platform.says("Shop")).toMatch(/^Ready.*stores.acme.example that has not arrived/);
    expect(await after(platform, advised(platform, "Shop", "resume"))).toBe("001 001 001");
  });

  test("halt while one is refused", async () => {
    await using platform = await start();
    const { Store, Shop } = platform.build({ Store: code, Shop: code });
    expect(await after(platform, platform.sync(Store, { ...Shop, spec: { ...Shop.spec, format: 99 } }))).toBe(
      "000 000 000",
    );
    expect(platform.says("Store")).toContain("Shop, which is refused");
    expect(await after(platform, platform.sync(Shop))).toBe("101 101 101");
  });

  test("let the turn of the release before them end", async () => {
    await using platform = await start();
    await platform.sync(...Object.values(platform.build({ Store: code, Shop: code })));
    await platform.time.pass(1_000);
    const { Store, Shop } = platform.build({ Store: { ...code, release: 2 }, Shop: { ...code, release: 2 } });
    expect([await after(platform, platform.sync(Shop)), platform.down]).toEqual(["101 101 101", []]);
    expect(await after(platform, platform.sync(Store))).toBe("202 202 202");
  });

  test("go on as a whole while a later schema of one is refused for a field that is still set", async () => {
    await using platform = await start({ Shop: staged });
    await after(platform, platform.order("lab/a", { hasAction: true }));
    const { Store, Shop } = platform.build({ Store: code, Shop: code });
    await after(platform, platform.sync(Store, Shop));
    const schema = { ...Store.spec.schema, spec: { type: "object", properties: {} } };
    await after(platform, platform.sync({ ...Store, spec: { ...Store.spec, schema } }));
    expect(platform.says("Store")).toMatch(/^IncompatibleSchema/);
    expect([await after(platform, platform.run("approve Shop")), platform.down]).toEqual(["101 101 101", []]);
  });
});

describe("stages", () => {
  test("of the root hold a release of an inner kind, and its earlier approval does not count", async () => {
    await using platform = await start({ Shop: staged });
    await after(platform, platform.publish({ Shop: 1 }));
    expect(await after(platform, platform.run("approve Shop --now"))).toBe("001 001 001");
    expect(await after(platform, platform.publish({ Store: 2 }))).toBe("201 001 001");
    expect(await platform.run("approve Store")).toMatch(
      /Store declares no stage .* slipway kinds approve Shop --revision stores-/,
    );
    expect(await after(platform, advised(platform, "Store", "approve"))).toBe("201 201 201");
  });

  test("of the root do not hold an inner kind's instance that was ordered directly", async () => {
    await using platform = await start({ Shop: staged });
    await after(platform, platform.order("bank/own", {}, "Store"));
    await after(platform, platform.publish({ Store: 1 }));
    expect(platform.releases("lab/a", "bank/own", "bank/b")).toBe("100 1 000");
  });

  test("that differ put a tree in the latest, and it needs each kind's approval", async () => {
    const three = { stages: [lab, { namespaceSelector: "tier=free" }, { approval: true }] };
    await using platform = await start({ Store: staged, Shop: three }, [...trees, "free/d"]);
    await after(platform, platform.publish({ Store: 1, Shop: 1 }));
    expect(platform.releases("lab/a", "free/d")).toBe("101 000");
    expect(await after(platform, platform.run("approve Store"))).toBe("101 000 000");
    expect(platform.releases("free/d")).toBe("101");
    expect(await after(platform, platform.run("approve Shop"))).toBe("101 101 101");
  });

  test("an approval does not cover a revision that replaces one of its release", async () => {
    await using platform = await start({ Shop: staged });
    await platform.time.during(platform.setWindow("bank", 30));
    await after(platform, platform.publish({ Store: 1, Shop: 1 }));
    await after(platform, platform.run("approve Shop"));
    await platform.time.during(platform.setWindow("bank", undefined));
    platform.controller.kill();
    await platform.publish({ Store: 2, Front: 2 });
    platform.controller.start();
    await platform.rest();
    expect(platform.releases(...trees)).toMatch(/^221 ..?. ..?.$/);
    expect(platform.moves.filter(({ tree, code }) => tree !== "lab/a" && code.release === 2)).toEqual([]);
  });

  test("a tree that waits for its window later gets all of the latest release, or at once with --now", async () => {
    await using platform = await start({}, [...trees, "free/d"]);
    for (const name of ["bank", "free"])
      await platform.time.during(platform.setWindow(name, name === "bank" ? 10 : 1_000));
    await after(platform, platform.publish({ Shop: 1 }));
    await after(platform, platform.publish({ Store: { release: 2, protocol: 0 }, Front: 2 }));
    expect(
      await after(
        platform,
        platform.publish({ Store: { release: 3, protocol: 1 }, Shop: { release: 3, protocol: 1 } }),
      ),
    ).toBe("323 000 000");
    expect(await after(platform, platform.time.pass(600_000))).toBe("323 323 323");
    await after(platform, platform.run("approve Store --now"));
    expect([platform.releases("free/d"), platform.down]).toEqual(["323", []]);
  });

  test("a pause of one kind holds its release, even within a tree", async () => {
    await using platform = await start();
    await platform.publish({ Store: 1, Front: 1, Shop: 1 });
    await platform.time.pass(1_000);
    expect(await after(platform, platform.run("pause Front"))).toBe("000 100 000");
    expect(await after(platform, advised(platform, "Shop", "resume"))).toBe("111 111 111");
  });

  test("a pause of the root's kind holds its trees, and no instance that was ordered directly", async () => {
    await using platform = await start();
    await platform.order("bank/own", {}, "Store");
    await after(platform, platform.run("pause Shop"));
    expect(await after(platform, platform.publish({ Store: 1 }))).toBe("000 000 000");
    expect(platform.releases("bank/own")).toBe("1");
    expect(await after(platform, advised(platform, "Store", "resume"))).toBe("100 100 100");
  });

  test("the return of one kind takes no new revision of another past an approval", async () => {
    await using platform = await start({ Shop: staged });
    await after(platform, platform.publish({ Shop: 1 }));
    await platform.run("approve Shop");
    await platform.time.pass(1_000);
    await after(platform, platform.publish({ Store: 2, Shop: 0 }));
    expect(platform.moves.some(({ tree, code }) => tree === "bank/b" && code.release === 1)).toBe(true);
    expect(platform.releases("lab/a", "bank/c")).toBe("200 000");
  });

  test("a fix that does not work stops too, although its root has stopped the release first", async () => {
    await using platform = await start({ Shop: staged });
    await platform.publish({ Shop: 1, Front: 1, Store: { release: 1, flaw: "crashes" } });
    await platform.time.pass(10_000);
    await platform.publish({ Store: { release: 2, flaw: "misleads" }, Front: 2 });
    await platform.rest(65_000);
    for (const kind of ["Store", "Front", "Shop"] as const) expect(platform.says(kind)).toMatch(/^RolloutStopped/);
  });

  test("a root that has got its fix first does not judge the Stores before the Front has its own", async () => {
    await using platform = await start({}, []);
    await platform.order("lab/a", { stores: 3 });
    await platform.rest();
    await platform.publish({ Store: 1, Front: { release: 1, flaw: "crashes" }, Shop: 1 });
    await platform.rest();
    await platform.publish({ Shop: 2, Store: 2, Front: 2 }, 2_000);
    await platform.rest();
    expect(platform.down).toEqual([]);
    expect(platform.says("Store")).toContain("Ready: 3 of 3 instances");
  });

  test("a tree that is only restarting gets no later release without its approval", async () => {
    await using platform = await start({ Shop: staged });
    await after(platform, platform.publish({ Store: 1, Front: 1, Shop: 1 }));
    await platform.run("approve Shop");
    await platform.time.pass(500);
    expect(await after(platform, platform.publish({ Store: 2, Front: 2, Shop: 2 }))).toBe("222 100 000");
    expect(platform.says("Shop")).toContain("waits for approval");
  });

  test("an approval on the root outlasts a new leader that reads the inner kind last", async () => {
    await using platform = await start({ Shop: staged });
    await platform.time.during(platform.setWindow("bank", 5));
    await after(platform, platform.order("free/d"));
    await after(platform, platform.publish({ Store: 1 }));
    await after(platform, platform.run("approve Shop"));
    platform.controller.lag("Store", 10_000);
    platform.controller.start();
    expect(await after(platform, platform.time.pass(300_000))).toBe("100 100 100");
  });

  test("a tree is watched as long as its root's kind asks, even if another kind puts it in a later stage", async () => {
    const later = { stages: [{ namespaceSelector: "tier=free" }, lab, {}] };
    await using platform = await start({ Store: later, Shop: { stages: [{ ...lab, waitSeconds: 300 }, {}] } });
    expect(await after(platform, platform.publish({ Store: 1 }))).toBe("100 000 000");
    expect(await after(platform, platform.time.pass(300_000))).toBe("100 100 100");
  });

  test("the root's maxWave limits the trees of an inner kind's release", async () => {
    await using platform = await start({ Shop: { maxWave: 1 } });
    const seconds = new Set<number>();
    platform.listeners.push((move) => move && seconds.add(Math.floor(Date.now() / 1_000)));
    expect([await after(platform, platform.publish({ Store: 1 })), seconds.size]).toEqual(["100 100 100", 3]);
  });

  test("a release is stable only as a whole", async () => {
    await using platform = await start({ Shop: staged }, ["lab/a"]);
    await after(platform, platform.order("bank/b", { stores: 0 }));
    await after(platform, platform.publish({ Store: 1, Shop: 1 }));
    await after(platform, platform.order("bank/c"));
    expect(platform.releases(...trees)).toBe("101 00 000");
  });
});
