/** The metrics behind the alerts about releases. */

import { describe, expect, test } from "vitest";
import { ControllerMetrics } from "../../../../packages/kinds/src/node/probes/metrics.ts";
import { Platform } from "./platform.ts";

const first = 'definition="shops.acme.example",namespace="bank",name="a"';

async function start(keys = ["bank/a", "bank/b"], rollout = {}): Promise<Platform> {
  const platform = await Platform.start({ Shop: rollout });
  await platform.publish({ Shop: { release: 0, verifier: "check:1" } });
  await platform.rest();
  return platform.withShops(...keys);
}

/** The labels of the series that are 1 once a step has had its effects. */
async function after(platform: Platform, step: unknown, metric = "instance_harmed"): Promise<string[]> {
  expect(await step).toBeUndefined();
  await platform.rest();
  return raised(platform, metric);
}

async function raised(platform: Platform, metric: string): Promise<string[]> {
  const { registry } = new ControllerMetrics(() => platform.controller.statistics());
  const text = await registry.getSingleMetricAsString(`slipway_kinds_${metric}`);
  return [...text.matchAll(/\{(.*)\} 1$/gm)].map(([, labels = ""]) => labels);
}

function namedFromNowOn(platform: Platform): string[] {
  const named: string[] = [];
  platform.listeners.push(() =>
    named.push(...(platform.controller.statistics() ?? []).flatMap(({ harmed = [] }) => harmed)),
  );
  return named;
}

describe.for(["crashes", "errs"] as const)("a tenant whose Store %s", (flaw) => {
  test.for(["undo Store", "resume Store --skip bank/a-0"])("is named until %s has mended it", async (command) => {
    await using platform = await start(["bank/a"]);
    expect(await after(platform, platform.publish({ Store: { release: 1, flaw } }))).toEqual([first]);
    expect(await after(platform, platform.run(command))).toEqual([]);
  });

  test("is named only until it has returned by itself", async () => {
    await using platform = await start(["bank/a"], { returnOnFailure: true });
    const named = namedFromNowOn(platform);
    expect(await after(platform, platform.publish({ Store: { release: 1, flaw } }))).toEqual([]);
    expect(named).toContain("bank/a");
  });

  test("stays named if its verification fails after the return", async () => {
    await using platform = await start(["bank/a"], { returnOnFailure: true });
    platform.listeners.push((move) => move && platform.erring.add(move.tree));
    expect(await after(platform, platform.publish({ Store: { release: 1, flaw } }))).toEqual([first]);
    expect(platform.releases("bank/a")).toBe("000");
  });

  test("stays named after a resume, by a new leader and through another release, until a fix", async () => {
    await using platform = await start(["bank/a"]);
    await after(platform, platform.publish({ Store: { release: 1, flaw } }));
    expect(await after(platform, platform.run("resume Store"))).toEqual([first]);
    expect(platform.says("Store")).toMatch(/^Ready: 1 of 1/);
    expect(await after(platform, platform.controller.start())).toEqual([first]);
    expect(await after(platform, platform.publish({ Shop: { release: 1, verifier: "check:1" } }))).toEqual([first]);
    expect(await after(platform, platform.publish({ Store: 2, Shop: { release: 2, verifier: "check:1" } }))).toEqual(
      [],
    );
  });
});

test("a tenant that an undo has not mended is named until its verification passes", async () => {
  await using platform = await start();
  await after(platform, platform.publish({ Store: { release: 1, flaw: "errs" } }));
  platform.erring.add("bank/a");
  expect(await after(platform, platform.run("undo Store"))).toEqual([first]);
  platform.erring.clear();
  expect(await after(platform, platform.beginAction("Shop", "bank/a", "verify.request"))).toEqual([]);
});

test("a good release names nobody at any time, although some tenants have faults of their own", async () => {
  await using platform = await start();
  platform.erring.add("bank/a");
  await after(platform, platform.order("lab/c", { isBroken: true }));
  const named = namedFromNowOn(platform);
  await after(platform, platform.publish({ Store: 1, Front: 1 }));
  expect([platform.releases("bank/a", "bank/b", "lab/c"), named]).toEqual(["110 110 110", []]);
});

test("an approval is reported while it is awaited", async () => {
  await using platform = await start(["bank/a", "lab/b"], {
    stages: [{ namespaceSelector: "tier=lab" }, { approval: true }],
  });
  expect(await after(platform, platform.publish({ Shop: 1 }), "approval_waiting")).toEqual([
    'definition="shops.acme.example"',
  ]);
  expect(await after(platform, platform.run("approve Shop"), "approval_waiting")).toEqual([]);
});

test.for([
  { cause: "the release", releases: "100", isBlocked: true },
  { cause: "one tenant", releases: "000", isBlocked: false },
])("a verification that $cause keeps from starting blocks the release: $isBlocked", async ({ releases, isBlocked }) => {
  await using platform = await start();
  platform.refuses = (tree) => tree === "bank/a" && platform.releases(tree) === releases;
  await platform.publish({ Store: 1 }, 60_000);
  expect(platform.says("Store")).toContain("pods are forbidden");
  expect(await raised(platform, "release_blocked")).toEqual(isBlocked ? ['definition="stores.acme.example"'] : []);
  platform.refuses = () => false;
  expect(await after(platform, undefined, "release_blocked")).toEqual([]);
});
