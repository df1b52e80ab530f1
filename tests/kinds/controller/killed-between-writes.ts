import { refOf } from "@slipway/objects/cluster";
import { describe, expect, test } from "vitest";
import { kinds, type Live, type Platform, type PublishedKind, patience, stateOf } from "../support/platform.ts";

const { configMap, deployment, job, secret, service } = kinds;
const full = { public: true, password: true, migration: "true" };

interface Scenario {
  prepare(app: PublishedKind): Promise<unknown>;
  act(app: PublishedKind, platform: Platform): Promise<unknown>;
  isDone(app: PublishedKind): Promise<boolean>;
  /** The children's names, by kind. The generated Secret is `saved`. */
  readonly leaves: Readonly<Record<string, readonly string[]>>;
}

const isReady = async (app: PublishedKind) => stateOf(await app.child(app.kind)) === "True Ready";
const all = { ConfigMap: ["shop"], Deployment: ["shop"], Job: ["shop"], Secret: ["saved", "shop"], Service: ["shop"] };

const scenarios: Readonly<Record<string, Scenario>> = {
  create: { prepare: async () => {}, act: (app) => app.order(full), isDone: isReady, leaves: all },
  update: {
    prepare: (app) => app.ready(full),
    act: (app) => app.order({ ...full, public: false, image: "web:2", migration: "echo", settingsName: "renamed" }),
    isDone: isReady,
    leaves: { ...all, ConfigMap: ["renamed"], Service: [] },
  },
  rollout: {
    prepare: async (app) => [await app.ready(full), await app.ready({ hasPods: false }, "small")],
    act: (app) => app.republish({ config: { release: "2", hasNoService: true } }),
    isDone: async (app) => stateOf(await app.get(app.ref)) === "True Ready",
    leaves: { ...all, ConfigMap: ["shop", "small"], Service: [] },
  },
  delete: {
    prepare: (app) => app.ready(full),
    act: (app, { admin }) => admin.delete(app.at(app.kind, "shop")),
    isDone: async (app) => (await app.child(app.kind)) === undefined,
    leaves: { ConfigMap: [], Deployment: [], Job: [], Secret: [], Service: [] },
  },
};

/** Kills the controller after so many writes of a scenario. Returns `false` if the scenario has fewer. */
async function killAt(
  writes: number,
  { prepare, act, isDone, leaves }: Scenario,
  platform: Platform,
): Promise<boolean> {
  const app = await platform.publish();
  await prepare(app);
  const passwords = async () => [...new Set((await app.list(secret)).map(({ data }) => data.password))];
  const before = await passwords();
  const { tap } = platform;
  tap.diesAfter = tap.writes.length + writes;
  await act(app, platform);
  await expect.poll(async () => tap.isDead || isDone(app), patience).toBe(true);
  const wasKilled = tap.isDead;
  const atDeath = await passwords();
  await platform.restart();
  await expect.poll(() => isDone(app), patience).toBe(true);

  const children = async () => {
    const lists = [configMap, deployment, job, secret, service].map(async (kind) => [
      kind.kind,
      (await app.names(kind)).map((name) => name.replace(/^app-shop-\w+$/, "saved")),
    ]);
    return Object.fromEntries(await Promise.all(lists));
  };
  await expect.poll(children, { ...patience, message: `killed after ${tap.writes.at(-1)}` }).toEqual(leaves);
  const after = await passwords();
  if (after.length > 0) expect([...new Set([...before, ...atDeath, ...after])]).toHaveLength(1);
  for (const password of after) expect(platform.logged.join()).not.toContain(atob(password));
  for (const each of await app.list(configMap)) {
    if (each.metadata.labels) expect(each.data.release).toBe((app.definition as Live).spec.config.release);
  }
  for (const instance of await app.list(app.kind)) await platform.admin.delete(refOf(instance));
  await app.remove();
  await app.gone(app.ref); // so that its last writes do not count in the next round
  return wasKilled;
}

/** With `SLIPWAY_LONG=1` at every write, otherwise at two that `SLIPWAY_SEED` picks. */
export function killCases(open: () => Platform): void {
  const seed = Number(process.env.SLIPWAY_SEED ?? 1);
  describe.for(Object.entries(scenarios))("the next leader completes the %s", ([name, scenario]) => {
    if (process.env.SLIPWAY_LONG === "1") {
      test("whichever write was the last", { timeout: 1_800_000 }, async () => {
        let writes = 1;
        while (await killAt(writes, scenario, open())) writes += 1;
        expect(writes).toBeGreaterThan(4);
      });
      return;
    }
    const first = 1 + ((seed + name.length) % 2);
    test.for([first, first + 2])("that was cut off after write %i", async (writes) => {
      expect(await killAt(writes, scenario, open())).toBe(true);
    });
  });
}
