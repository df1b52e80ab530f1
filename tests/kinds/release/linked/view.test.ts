/** What the person on call sees of a release of nested kinds, and what its kinds keep in their histories. */

import { readKind, readKinds, readRelease } from "@slipway/kinds/operations";
import type { ReleaseView } from "@slipway/kinds/release";
import type { JsonValue } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { expect, onTestFailed, test } from "vitest";
import { restore } from "../../../support/restore.ts";
import type { Live } from "../../support/live.ts";
import type { KindName } from "./kinds.ts";
import { Platform } from "./platform.ts";

const stages = [{ namespaceSelector: "tier=lab" }, { approval: true }];
const crashing = { release: 1, flaw: "crashes" } as const;

async function start(rollout = {}, code = {}): Promise<Platform> {
  const platform = await Platform.start({ Shop: rollout });
  onTestFailed(() => void process.stdout.write(`${platform.trace.join("\n")}\n`));
  await after(platform, platform.publish({ Shop: { release: 0, ...code } }));
  return platform.withShops("bank/a", "free/b", "lab/c");
}

async function after(platform: Platform, step: Promise<unknown>): Promise<void> {
  expect(await step).toBeUndefined();
  await platform.rest();
}

/** The view is the same from each of these kinds. */
async function viewOf(platform: Platform, kind: KindName, ...others: KindName[]) {
  const read = (name: string) =>
    platform.time.during(
      readRelease(name, platform.cluster.client, new Date(Date.now()), new AbortController().signal),
    );
  const { view } = await read(kind);
  for (const other of others) expect((await read(other)).view).toEqual(view);
  const rows = view.trees.map(({ key, stage, standing, verification }) =>
    [key, stage, standing, verification].filter(Boolean).join(" "),
  );
  return { ...view, rows };
}

const follow = (platform: Platform, { next }: ReleaseView) =>
  after(platform, platform.run(`${next?.command}`.replace("slipway kinds ", "")));
const entriesOf = (platform: Platform, kind: KindName): Live[] => platform.definitionOf(kind).status.history.entries;
const eventsOf = (platform: Platform, kind: KindName) => entriesOf(platform, kind).map(({ event }) => event);

test("a stopped release shows its cause and the failed tree first, and its one command takes all of it back", async () => {
  await using platform = await start({ stages });
  await after(platform, platform.publish({ Store: crashing, Shop: 1 }));
  const stopped = await viewOf(platform, "Shop", "Store");
  expect(stopped).toMatchObject({ phase: "Stopped", rows: ["lab/c 1 failed", "bank/a 2 behind", "free/b 2 behind"] });
  expect(stopped.message).toMatch(/^lab\/c.*Deployment/);
  expect(stopped.message).not.toContain("slipway kinds");
  expect(stopped.trees.map(({ message }) => message)).toEqual([
    expect.stringContaining("Deployment"),
    ...Array(2).fill("due after an approval"),
  ]);
  expect(stopped.failures).toMatchObject([{ kind: "Store" }]);
  expect(stopped.trees.slice(1).map(({ wave }) => wave)).toEqual([1, 2]);
  expect(stopped.undo.trees).toEqual(["lab/c"]);
  for (const kind of ["Shop", "Store"] as const) expect(platform.says(kind)).toContain(`: ${stopped.message}`);

  await follow(platform, stopped);
  expect(platform.releases("lab/c")).toBe("000");
  const undone = await viewOf(platform, "Shop", "Store");
  expect(undone).toMatchObject({ phase: "Withdrawn", rows: ["lab/c 1 stable", "bank/a 2 stable", "free/b 2 stable"] });
  expect(undone.trees.filter(({ wave }) => wave)).toEqual([]);
  expect(undone.next?.command).toBeUndefined();
  expect(undone.history.slice(0, -1)).toEqual(stopped.history);
  expect(undone.history.slice(-3)).toMatchObject([
    { event: "published", parts: [{ revisions: [expect.any(String), expect.any(String)] }] },
    { event: "stopped", parts: [{ message: stopped.message }] },
    {
      event: "undone",
      parts: [{ message: /no instance had to go back$/ }, { message: /lab\/c/ }].map(({ message }) => ({
        message: expect.stringMatching(message),
      })),
    },
  ]);
});

test("a tree that is ready and answers wrongly has failed, and the kind that nests the guilty one shows its release", async () => {
  await using platform = await start({}, { verifier: "check:1" });
  await after(platform, platform.publish({ Store: { release: 1, flaw: "errs" } }));
  const view = await viewOf(platform, "Store", "Shop");
  expect(view.rows).toEqual(["bank/a failed failed", "free/b behind due", "lab/c behind due"]);
  expect(view.trees[0]?.message).toMatch(/^verify\S* fails: /);
  await follow(platform, view);
  expect((await viewOf(platform, "Store", "Shop")).phase).toBe("Withdrawn");
  await after(platform, platform.publish({ Shop: 2 }));
  const later = await viewOf(platform, "Shop");
  expect(later).toMatchObject({ phase: "Complete", others: [{ kind: "Store", phase: "Withdrawn" }] });
});

test("a release that another's stop halts advises the undo of that one", async () => {
  await using platform = await start();
  await after(platform, platform.publish({ Store: crashing }));
  await after(platform, platform.publish({ Shop: 2 }));
  expect((await viewOf(platform, "Shop")).next?.command).toBe("slipway kinds undo Store");
});

test("a release that moves, waits and completes, with a tree that is held and one that is down by itself", async () => {
  await using platform = await start({ stages, hold: ["bank"] });
  await platform.publish({ Store: 1, Shop: 1 });
  while (platform.releases("lab/c") === "000") await platform.time.pass(100);
  const moving = await viewOf(platform, "Store");
  expect(moving).toMatchObject({
    phase: "RollingOut",
    rows: ["lab/c 1 moving", "free/b 2 behind", "bank/a 2 left out"],
  });
  expect(moving.next).toBeUndefined();

  await platform.rest();
  const waiting = await viewOf(platform, "Shop", "Store");
  expect(waiting).toMatchObject({ gate: "Approval", stages: [{ updated: 1 }, { instances: 1, updated: 0 }] });
  expect(platform.says("Store")).toMatch(/^Ready: stage 2 .*waits for approval: free\/b \(1 of 3 .*\)\. To go on: /);
  await after(platform, platform.run("pause Store --release"));
  await follow(platform, await viewOf(platform, "Shop", "Store"));
  await follow(platform, waiting);
  expect(await viewOf(platform, "Shop", "Store")).toMatchObject({ phase: "Complete", message: "" });
  expect(eventsOf(platform, "Shop").slice(-5)).toEqual(["published", "paused", "resumed", "approved", "completed"]);
  expect(entriesOf(platform, "Shop").at(-1)?.message).toBe("without 1 instance");

  await after(platform, platform.order("free/b", { isBroken: true }));
  expect((await viewOf(platform, "Shop", "Store")).rows[0]).toBe("free/b 2 down");
});

test("an undo of half a release says what is left, and advises the rest", async () => {
  await using platform = await start();
  await after(platform, platform.publish({ Store: 1, Shop: 1 }));
  await after(platform, platform.run("undo Store"));
  const half = await viewOf(platform, "Shop", "Store");
  expect(half.message).toMatch(/^an undo has withdrawn stores-\w+, but not shops-\w+$/);
  await follow(platform, half);
  expect(platform.releases("bank/a", "lab/c")).toBe("000 000");
});

test("following the advice leaves no tree on an abandoned revision", async () => {
  await using platform = await start({ stages });
  await after(platform, platform.publish({ Store: 1, Shop: 1 }));
  await after(platform, platform.publish({ Store: { release: 2, flaw: "throws" }, Shop: 0 }));
  await follow(platform, await viewOf(platform, "Store"));
  await follow(platform, await viewOf(platform, "Shop"));
  expect(platform.releases("lab/c", "bank/a")).toBe("000 000");
});

test("a kind keeps its last fifty entries, and gets them back from a backup", async () => {
  await using platform = await Platform.start();
  await after(platform, platform.publish({ Front: 1 }));
  await after(platform, platform.run("undo Front"));
  await after(platform, platform.run("resume Front"));
  expect(eventsOf(platform, "Front").join(" ")).toBe(
    "published completed published completed undone resumed completed",
  );
  for (let turn = 0; turn < 25; turn++) for (const verb of ["pause", "resume"]) await platform.run(`${verb} Front`);
  await platform.rest();
  const [entries, backup] = [entriesOf(platform, "Front"), platform.definitionOf("Front")];
  expect(eventsOf(platform, "Front")).toEqual(Array(25).fill(["paused", "resumed"]).flat());

  const { client } = platform.cluster;
  await platform.time.during(client.delete(refOf(backup)));
  await platform.rest();
  expect(platform.definitionOf("Front")).toBeUndefined();
  await after(platform, platform.time.during(restore(client, [backup])));
  expect(entriesOf(platform, "Front")).toEqual(entries);
});

test("an undo by hand is recorded once without a user, and a history of a newer format is left alone", async () => {
  await using platform = await Platform.start();
  await after(platform, platform.publish({ Front: 1, Store: 1 }));
  const patch = (kind: KindName, path: string, value: JsonValue, subresource = "") => {
    const ref = { ...refOf(platform.definitionOf(kind)), ...(subresource && { subresource }) };
    return platform.time.during(
      platform.cluster.client.patch(ref, [{ op: "add", path, value }], { fieldManager: "hand" }),
    );
  };
  const newer = { format: 2, log: ["x"] };
  await patch("Front", "/metadata/annotations/slipway~1withdrawn", platform.definitionOf("Front").status.revision);
  await patch("Store", "/status/history", newer, "status");
  await after(platform, platform.run("pause Store"));
  await after(platform, platform.publish({ Store: 2 }));
  expect(eventsOf(platform, "Front").slice(-2)).toEqual(["completed", "undone"]);
  expect(platform.definitionOf("Store").status.history).toEqual(newer);
});

test("the list of kinds, the status of one and the view agree on who is left out", async () => {
  await using platform = await start({ hold: ["bank"] });
  await after(platform, platform.publish({ Store: 1 }));
  const [{ client }, { signal }] = [platform.cluster, new AbortController()];
  const one = await platform.time.during(readKind("Store", client, signal));
  const all = await platform.time.during(readKinds(client, signal));
  expect(one.leftOut).toEqual([expect.stringMatching(/^bank\/a/)]);
  expect(all.find(({ kind }) => kind === "Store")?.leftOut).toEqual(one.leftOut);
  expect((await viewOf(platform, "Store")).rows).toContain("bank/a left out");
});

test("a release that waits for an approval also shows the pause of the kind above it", async () => {
  await using platform = await start({ stages });
  await after(platform, platform.publish({ Store: 1 }));
  await after(platform, platform.run("pause Shop"));
  expect(await viewOf(platform, "Store")).toMatchObject({ gate: "Approval", isPaused: true });
});
