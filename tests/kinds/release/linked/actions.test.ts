/** How a release treats a tenant's running action. */

import { conditionOf } from "@slipway/objects";
import { expect, onTestFailed, test } from "vitest";
import { Platform } from "./platform.ts";

const trees = ["lab/a", "bank/b", "bank/c"];

async function start(settings: Parameters<typeof Platform.start>[0] = {}): Promise<Platform> {
  const platform = await Platform.start(settings);
  onTestFailed(() => void process.stdout.write(`${platform.trace.join("\n")}\n`));
  for (const key of trees) await platform.order(key, { hasAction: true });
  await platform.rest();
  return platform;
}

async function after(platform: Platform, step: Promise<unknown>): Promise<string> {
  expect(await step).toBeUndefined();
  await platform.rest();
  return platform.releases(...trees);
}

test("a tree waits as a whole, holds up nobody, ignores --now, and follows as soon as the action ends", async () => {
  await using platform = await start();
  await after(platform, platform.beginAction("Store", "bank/b-0"));
  expect(await after(platform, platform.publish({ Store: 1, Shop: 1 }))).toBe("101 000 101");
  const { status } = platform.definitionOf("Shop");
  expect([status.rollout.gate.reason, status.completedRevisions.at(-1)]).toEqual(["Action", status.revision]);
  const awaited = "the end of the action restore of Store bank/b-0";
  expect(platform.says("Shop")).toMatch(new RegExp(`^Ready: bank/b waits for ${awaited} \\(2 of 3 `));
  expect(conditionOf(platform.find("Shop", "bank/b"), "UpToDate")?.message).toContain(`due after ${awaited}`);
  await platform.run("approve Shop --now");
  await platform.time.pass(600_000);
  expect(platform.releases(...trees)).toBe("101 000 101");
  await platform.finishAction("bank/b-0");
  await platform.time.pass(8_000);
  expect(platform.releases(...trees)).toBe("101 101 101");
});

test("a stage whose only tree runs an action holds up the later ones", async () => {
  await using platform = await start({ Shop: { stages: [{ namespaceSelector: "tier=lab" }, {}] } });
  await after(platform, platform.beginAction("Shop", "lab/a"));
  expect(await after(platform, platform.publish({ Store: 1 }))).toBe("000 000 000");
  expect(platform.says("Store")).toContain("the action restore of Shop lab/a");
  expect(await after(platform, platform.finishAction("lab/a"))).toBe("100 100 100");
});

test("a fix waits for the action of a broken tree, and an undo does not", async () => {
  await using platform = await start();
  expect(await after(platform, platform.publish({ Shop: { release: 1, flaw: "crashes" } }))).toBe("000 001 000");
  await after(platform, platform.beginAction("Shop", "bank/b"));
  expect(await after(platform, platform.publish({ Shop: 2 }))).toBe("002 001 002");
  expect(await after(platform, platform.finishAction("bank/b"))).toBe("002 002 002");
  await after(platform, platform.beginAction("Shop", "lab/a"));
  expect(await after(platform, platform.run("undo Shop"))).toBe("000 000 000");
  expect(platform.find("Shop", "lab/a")?.status.reconciled.actions.runs).toMatchObject([{ state: "Running" }]);
});

test.for([
  ["Store", "bank/b-0", 5_060, "just as the first wave takes it"],
  ["Shop", "bank/b", 5_060, "just as the first wave takes its Store"],
  ["Store", "bank/b-0", 6_000, "in the middle of its tree's turn"],
  ["Shop", "bank/b", 7_040, "just before its own wave"],
] as const)(
  "an action of $0 begins $3, in a release whose outer code has to follow the inner",
  async ([kind, key, ms]) => {
    await using platform = await start();
    const code = { release: 1, protocol: 1 };
    await platform.publish({ Store: code, Shop: code });
    await platform.time.pass(ms);
    const moved: string[] = [];
    platform.listeners.push((move) => {
      const job = platform.find("Job", `${key}-restore`);
      if (move?.key === key && move.kind === kind && job && !job.status?.succeeded) moved.push(key);
    });
    await platform.beginAction(kind, key);
    await platform.time.pass(400_000);
    expect(platform.releases("lab/a", "bank/c")).toBe("101 101");
    expect(await after(platform, platform.finishAction(key))).toBe("101 101 101");
    expect([moved, platform.down, platform.trace.filter((line) => line.includes("undo"))]).toEqual([[], [], []]);
  },
);
