/** How a release runs the verifications of its trees, and what it makes of their results. */

import { conditionOf } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { expect, onTestFailed, test, vi } from "vitest";
import { sleep } from "../../simulation/time.ts";
import type { Live } from "../../support/live.ts";
import { brokenImage, refusedImage, renderer } from "./kinds.ts";
import { Platform } from "./platform.ts";

const trees = ["bank/a", "bank/b", "lab/c"];
const verified = { release: 0, verifier: "check:1" };
const bad = { release: 1, flaw: "errs" } as const;
const stages = [{ namespaceSelector: "tier=lab", waitSeconds: 20 }, {}];

async function start(rollout = {}, keys = trees, code: { release: number } = verified): Promise<Platform> {
  const platform = await Platform.start({ Shop: rollout });
  onTestFailed(() => void process.stdout.write(`${platform.trace.join("\n")}\n`));
  await after(platform, platform.publish({ Shop: code }));
  return platform.withShops(...keys);
}

async function after(platform: Platform, step: Promise<unknown>, keys = trees): Promise<string> {
  expect(await step).toBeUndefined();
  await platform.rest();
  return platform.releases(...keys);
}

async function untilRuns(platform: Platform, count: number): Promise<void> {
  for (let left = 600; left > 0 && platform.verified.length < count; left--) await platform.time.pass(100);
  expect(platform.verified).toHaveLength(count);
}

test("each tree is verified once before and once after a change of any member, and the waves still double", async () => {
  await using platform = await start({ minReadySeconds: 5 });
  expect(platform.verified).toEqual([]);
  expect(await after(platform, platform.publish({ Store: 1 }))).toBe("100 100 100");
  expect(platform.verified.map((each) => each.slice(-3)).join(" ")).toBe("000 100 000 000 100 100");
  expect(platform.says("Store")).toMatch(/^Ready: 3 of 3/);
});

test.for(["errs", "hangs"] as const)(
  "a release that %s stops at one tree, which stays ready and names the Job",
  async (flaw) => {
    await using platform = await start();
    expect(await after(platform, platform.publish({ Store: { release: 1, flaw } }))).toBe("100 000 000");
    expect(platform.says("Store")).toMatch(
      /^RolloutStopped: bank\/a-0: Shop bank\/a, .*verify.request passed before the move, and fails now: .*a-verify/,
    );
    expect(conditionOf(platform.find("Shop", "bank/a"), "Ready")).toMatchObject({
      status: "True",
      message: expect.stringContaining("a-verify"),
    });
  },
);

test("a fix reaches the broken tree first, without a run beforehand, and has to pass", async () => {
  await using platform = await start({ stages });
  platform.erring.add("lab/c");
  await platform.order("lab/c", {}, "Shop", { "slipway/paused": "true" });
  expect(await after(platform, platform.publish({ Store: bad }))).toBe("100 000 000");
  platform.erring.clear();
  await after(platform, platform.order("lab/c"));
  await after(platform, platform.order("bank/a", { note: "an edit clears nothing" }));
  expect(await after(platform, platform.publish({ Store: { ...bad, release: 2 } }))).toBe("200 000 000");
  expect(platform.says("Store")).toMatch(/^RolloutStopped/);
  expect(await after(platform, platform.publish({ Store: 3 }))).toBe("300 300 300");
  expect(platform.verified.slice(0, 4)).toEqual(["bank/a 000", "bank/a 100", "bank/a 200", "bank/a 300"]);
});

test("a second release that overtakes the first run is measured against the time before both", async () => {
  await using platform = await start({ minReadySeconds: 20 });
  await platform.publish({ Store: bad }, 15_000);
  expect([platform.releases(...trees), platform.verified]).toEqual(["100 000 000", ["bank/a 000"]]);
  expect(await after(platform, platform.publish({ Store: { ...bad, release: 2, verifier: "new" } }))).toBe(
    "200 000 000",
  );
  expect(platform.says("Store")).toMatch(/^RolloutStopped/);
});

test("a verification that another member's change makes vanish has failed", async () => {
  await using platform = await start();
  expect(await after(platform, platform.publish({ Store: { release: 1, protocol: -1 } }))).toBe("100 000 000");
  expect(platform.says("Store")).toContain("fails now: the render no longer has it");
  expect(await after(platform, platform.publish({ Shop: 1 }))).toBe("101 101 101");
});

test.for([false, true])(
  "a verification can get another name, also if a write cuts the check short: %s",
  async (isCut) => {
    await using platform = await start();
    const { client } = platform.cluster;
    const definition = refOf(platform.all("KindDefinition").find(({ spec }) => spec.kind === "Shop") as Live);
    const { render } = renderer;
    let writesLeft = Number(isCut);
    using _renders = vi.spyOn(renderer, "render").mockImplementation(async (revision, code, input) => {
      if (code.config?.verification && writesLeft-- > 0) {
        await client.patch(definition, [{ op: "add", path: "/metadata/labels", value: { seen: "yes" } }]);
        await sleep(1_000); // in simulated time
      }
      return render(revision, code, input);
    });
    platform.controller.latenciesMs.set("KindDefinition", 500);
    await after(platform, platform.publish({ Shop: { ...verified, release: 1, verification: "verify.page" } }));
    expect(platform.says("Shop")).toMatch(/^Ready: 3 of 3/);
    const runs = platform.all("Shop").flatMap(({ status }) => status.reconciled.actions.runs);
    expect(new Set(runs.map(({ action, state }) => `${action} ${state}`))).toEqual(new Set(["verify.page Succeeded"]));
  },
);

test("an undo ends a run, and a resumed release is measured anew", async () => {
  await using platform = await start();
  await platform.publish({ Store: { release: 1, flaw: "hangs" } });
  await untilRuns(platform, 2);
  await platform.run("undo Store");
  await platform.time.pass(5_000);
  expect([platform.releases(...trees), platform.all("Job")]).toEqual(["000 000 000", []]);
  expect(await after(platform, platform.run("resume Store"))).toBe("100 000 000");
  expect(platform.verified.slice(2)).toEqual(["bank/a 000", "bank/a 100"]);
});

test("a tree that fails beforehand goes last, and stops nothing", async () => {
  await using platform = await start();
  platform.erring.add("bank/a");
  expect(await after(platform, platform.publish({ Store: 1 }))).toBe("100 100 100");
  expect(platform.moves.filter(({ isNew }) => !isNew).map(({ tree }) => tree)).toEqual(["bank/b", "lab/c", "bank/a"]);
  expect(platform.says("Store")).toMatch(/^Ready: 3 of 3 instances run revision \S+$/);
});

test("a broken verification lets one tree move after five have failed, until resume does without it", async () => {
  const keys = [..."abcdefg"].map((name) => `bank/${name}`);
  await using platform = await start({}, keys, { ...verified, ...{ verifier: brokenImage } });
  expect(await after(platform, platform.publish({ Store: 1 }), keys)).toBe(`100${" 000".repeat(6)}`);
  expect(platform.verified).toHaveLength(6);
  expect(platform.says("Store")).toContain("has passed in no instance");
  expect(await after(platform, platform.publish({ Store: 2 }), keys)).toBe(`200${" 000".repeat(6)}`);
  expect(await after(platform, platform.run("resume Store"), keys)).toBe(`200${" 200".repeat(6)}`);
  expect(platform.says("Store")).toMatch(/^Ready: 7 of 7 instances run revision \S+$/);
});

test("a new verification runs in its new form before the move", async () => {
  await using platform = await start({}, trees, { release: 0 });
  expect(await after(platform, platform.publish({ Shop: { ...verified, ...bad } }))).toBe("001 000 000");
  expect(platform.says("Shop")).toContain("passed before the move");
});

test("a release that changes only a verification tries it in one tree", async () => {
  await using platform = await start();
  await after(platform, platform.publish({ Shop: { ...verified, verifier: "check:2" } }));
  expect([platform.verified, platform.says("Shop")]).toEqual([
    ["bank/a 000", "bank/a 000"],
    expect.stringMatching(/^Ready: 3 of 3 instances run revision \S+$/),
  ]);
  await after(platform, platform.publish({ Shop: { ...verified, verifier: brokenImage } }));
  expect(platform.says("Shop")).toMatch(/^RolloutStopped: .*\. 1 of 3/);
  await after(platform, platform.publish({ Shop: { ...verified, verifier: "check:3" } }));
  expect(platform.says("Shop")).toMatch(/^Ready: 3 of 3 instances run revision \S+$/);
});

test("a stage is verified again at the end of its wait", async () => {
  await using platform = await start({ stages });
  await platform.publish({ Store: 1 });
  await untilRuns(platform, 2);
  await platform.time.pass(10_000);
  platform.erring.add("lab/c");
  expect(await after(platform, Promise.resolve())).toBe("000 000 100");
  expect(platform.says("Store")).toMatch(/^RolloutStopped: .*fails now/);
});

test.for([1, 2])("run %i is repeated if its Job is deleted, and no second tree moves meanwhile", async (count) => {
  await using platform = await start();
  await platform.publish({ Store: bad });
  await untilRuns(platform, count);
  await platform.time.pass(500);
  await platform.time.during(
    platform.cluster.client.delete(refOf(platform.all("Job")[0] as Live), { propagationPolicy: "Background" }),
  );
  await platform.time.pass(1_000);
  expect(platform.says("Store")).toMatch(/^RollingOut/);
  expect(await after(platform, Promise.resolve())).toBe(count === 1 ? "000 100 000" : "100 000 000");
  expect(platform.says("Store")).toMatch(/^RolloutStopped: .*fails now/);
});

test("a tenant's edit ends a run, and a failure after it holds the release until the tenant has mended that", async () => {
  await using platform = await start();
  await platform.publish({ Store: 1 });
  await untilRuns(platform, 2);
  await platform.order("bank/a", { errs: true });
  await platform.time.pass(15_000);
  expect(platform.says("Store")).toMatch(/^RollingOut: .*must recover first: .*a-verify.*\(1 of 3 /);
  expect(await after(platform, platform.order("bank/a"))).toBe("100 100 100");
  expect(conditionOf(platform.find("Shop", "bank/a"), "Ready")?.message).toBe("All children are ready");
});

test("a deletion ends a run at once", async () => {
  await using platform = await start();
  await platform.publish({ Store: { release: 1, flaw: "hangs" } });
  await untilRuns(platform, 2);
  await platform.time.during(platform.cluster.client.delete(refOf(platform.find("Shop", "bank/a") as Live)));
  await platform.time.pass(1_000);
  expect(platform.find("Job", "bank/a-verify")?.metadata.deletionTimestamp).toBeDefined();
});

test.for([1, 2])("a new leader takes run %i over", async (count) => {
  await using platform = await start({}, trees, { release: 0 });
  await platform.publish({ Shop: { ...verified, ...bad } });
  await untilRuns(platform, count);
  await platform.time.during(platform.controller.stop());
  platform.controller.start();
  expect(await after(platform, Promise.resolve())).toBe("001 000 000");
  expect([platform.verified.length, platform.says("Shop")]).toEqual([
    2,
    expect.stringContaining("passed before the move"),
  ]);
});

test("one tree tries a change before a wave has several with it", async () => {
  await using platform = await start({}, ["bank/a", "bank/b", "bank/c"], { release: 0 });
  for (const name of "wxyz") await platform.order(`bank/${name}`, { note: name });
  await platform.rest();
  await after(platform, platform.publish({ Shop: { release: 1, breaksNoted: true } }));
  expect(platform.down).toEqual(["bank/w"]);
});

test("an instance that runs no pod proves no pod template", async () => {
  await using platform = await start({}, ["bank/x", "bank/y", "bank/z"], { release: 0 });
  for (const name of "abc") await platform.order(`bank/${name}`, { isIdle: true });
  await platform.rest();
  await after(platform, platform.publish({ Shop: { release: 1, flaw: "crashes" } }));
  expect(platform.down).toEqual(["bank/x"]);
});

test("a tree whose verification is refused waits, the cause is shown at once, and the others go on", async () => {
  await using platform = await start();
  platform.refuses = (tree) => tree === "bank/a";
  await platform.publish({ Store: 1 });
  await untilRuns(platform, 2);
  await platform.time.pass(500);
  expect(platform.says("Store")).toMatch(/bank\/a has no result of verify.request: .*pods are forbidden/);
  await platform.time.pass(60_000);
  expect(platform.releases(...trees)).toBe("000 100 100");
  platform.refuses = () => false;
  expect(await after(platform, Promise.resolve())).toBe("100 100 100");
});

test.for([
  { change: "changes the pods too", from: verified, release: 1, moved: 1 },
  { change: "changes nothing else", from: verified, release: 0, moved: 1 },
  { change: "adds it", from: { release: 0 }, release: 0, moved: 0 },
])("a release whose verification cannot start reaches $moved trees if it $change", async ({ from, release, moved }) => {
  await using platform = await start({}, trees, from);
  await platform.publish({ Shop: { release, verifier: refusedImage } }, 120_000);
  expect(platform.says("Shop")).toMatch(new RegExp(`pods are forbidden.*\\(${moved} of 3`));
  expect(await after(platform, platform.publish({ Shop: { ...verified, release: 2 } }))).toBe("002 002 002");
});

test("another tree's pass does not clear a release that keeps a verification from starting", async () => {
  await using platform = await start({ stages: [{ namespaceSelector: "tier=bank" }, {}] });
  platform.refuses = (tree) => tree !== "bank/a" && platform.releases(tree) === "100";
  await platform.publish({ Store: 1 }, 120_000);
  expect(platform.releases(...trees)).toBe("100 100 000");
});

test("a release that mends a verification does not wait for the form that cannot start", async () => {
  await using platform = await start({}, trees, { ...verified, ...{ verifier: refusedImage, renderer } });
  expect(await after(platform, platform.publish({ Shop: { ...verified, release: 1 } }))).toBe("001 001 001");
});

test.for(["Shop", "Store"] as const)("scaling a Shop restarts no verification of a %s", async (kind) => {
  await using platform = await start({}, [], { release: 0 });
  await after(platform, platform.publish({ Shop: { release: 0, scales: true } }));
  await after(platform, platform.publish({ [kind]: { ...verified, scales: kind === "Shop" } }));
  await platform.withShops("bank/a", "bank/b");
  platform.verificationMs = 20_000;
  await platform.publish({ Front: 1 });
  for (let replicas = 2; replicas < 14; replicas++) {
    await platform.time.pass(11_000);
    const ref = { ...refOf(platform.find("Shop", "bank/a") as Live), subresource: "scale" };
    const operations = [{ op: "add", path: "/spec", value: { replicas } }] as const;
    await platform.time.during(platform.cluster.client.patch(ref, operations, { fieldManager: "autoscaler" }));
  }
  expect(platform.verified).toEqual(["bank/a 000", "bank/a 010", "bank/b 000", "bank/b 010"]);
  expect(platform.says("Front")).toMatch(/^Ready: 2 of 2/);
});

test.for([
  { tree: "has moved", key: "lab/c", waitSeconds: 600, says: /^RolloutStopped: .*fails now/ },
  { tree: "has yet to move", key: "bank/a", waitSeconds: 600, says: /is watched until/ },
  { tree: "has a completed release", key: "lab/c", waitSeconds: 1, says: /^Ready: 3 of 3/ },
])("what a failure by hand means in a tree that $tree", async ({ key, waitSeconds, says }) => {
  await using platform = await start({ stages: [{ ...stages[0], waitSeconds }, {}] });
  await after(platform, platform.publish({ Store: 1 }));
  platform.erring.add(key);
  await after(platform, platform.beginAction("Shop", key, "verify.request"));
  expect(platform.says("Store")).toMatch(says);
});

test.for(["recovers", "gets new code"])(
  "after resume, a returned tree that is not ready waits until it %s",
  async (end) => {
    await using platform = await start({ returnOnFailure: true });
    expect(await after(platform, platform.publish({ Store: bad }))).toBe("000 000 000");
    await after(platform, platform.order("bank/a", { isBroken: true }));
    expect(await after(platform, platform.run("resume Store"))).toBe("000 000 000");
    expect(platform.says("Store")).toMatch(/has to pass first, but it is held, paused or not ready.*--skip bank\/a/);
    const earlier = platform.moves.length;
    await after(platform, end === "recovers" ? platform.order("bank/a") : platform.publish({ Store: 2 }));
    const moves = platform.moves.slice(earlier).map(({ tree, code }) => `${tree} ${code.release}`);
    expect(moves).toEqual(end === "recovers" ? ["bank/a 1", "bank/a 0"] : ["bank/a 2"]);
  },
);
