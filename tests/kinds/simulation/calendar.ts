/** The steps of a history with stages and maintenance windows, in which tenants disturb the waves. */
import { type Live, messageOf, stateOf } from "../support/live.ts";
import { stageOf } from "./calendar-invariants.ts";
import { comeToRest } from "./rest.ts";
import { step } from "./steps.ts";
import { edit, order, pause } from "./tenant.ts";
import { tenants, type World } from "./world.ts";

async function setWindow(world: World, name: string, inMinutes: number | undefined): Promise<void> {
  const opensMs = (Math.floor(Date.now() / 60_000) + (inMinutes ?? 0)) * 60_000;
  const times = [opensMs, opensMs + 60_000] as const;
  const [from = "", to = ""] = times.map((ms) => new Date(ms).toUTCString());
  const text = `${from.slice(0, 3)} ${from.slice(17, 22)}-${to.slice(17, 22)} UTC`;
  const annotations = inMinutes === undefined ? {} : { "slipway/maintenance-window": text };
  world.windows.delete(name);
  await world.apply({ apiVersion: "v1", kind: "Namespace", metadata: { name, labels: { tier: name }, annotations } });
  if (inMinutes !== undefined) world.windows.set(name, { setMs: Date.now(), times });
}

const unpause = ({ operator }: World) => operator.pausedSinceMs < Infinity && operator.resume();

/** While a rollout is under way or has stopped: the App that it has moved last, or else one that it may be about to move. */
function findInWave(world: World): Live | undefined {
  if (stateOf(world.definition) === "True Ready") return undefined;
  const [last] = world.moves.to(world.definition.status.revision).sort((a, b) => b.atMs - a.atMs);
  return last?.instance ?? world.all("App").find((app) => stageOf(world, app) === 0);
}

export const calendarSteps = {
  "set a calendar": step({
    weight: 0,
    draw: (random) => ({
      first: random.pick(tenants),
      waitSeconds: random.pick([0, 30]),
      approval: random.chance(60),
      nested: random.chance(50),
    }),
    async play(world, { first, waitSeconds, approval, nested }) {
      for (const namespace of tenants) {
        await setWindow(world, namespace, undefined);
        for (const name of "abc")
          await order(
            world,
            { namespace, name },
            { image: "web:1", ...(nested && name === "c" && { store: true, nested }) },
          );
      }
      await world.publish({
        stages: [{ namespaceSelector: `tier=${first}`, waitSeconds }, { approval }],
        minReadySeconds: 10,
      });
    },
  }),
  "release in stages": step({
    weight: 0,
    draw: (random) => ({
      release: 100 + random.below(100),
      flaw: random.pick([undefined, undefined, "crashes", "crashes later"]),
    }),
    play: (world, { release, flaw }) => world.publish({ config: { release, ...(flaw && { flaw }) }, hasTier: true }),
  }),
  "disturb the wave": step({
    weight: 6,
    takesTime: true,
    draw: (random) => ({
      how: random.pick(["delete", "pause", "edit"]),
      note: `${random.below(100)}`,
      afterMs: random.pick([0, 2_200, 7_200]),
    }),
    async play(world, { how, note, afterMs }) {
      await world.time.pass(afterMs);
      const app = findInWave(world);
      if (app === undefined) return;
      const actions = {
        delete: () => world.remove(app),
        pause: () => pause(world, app.metadata, true),
        edit: () => edit(world, app.metadata, { note }),
      };
      await world.time.during(Promise.resolve<unknown>(actions[how]()));
    },
  }),
  window: step({
    weight: 4,
    draw: (random) => ({ namespace: random.pick(tenants), inMinutes: random.pick([0, 1, 2, 1_000]) }),
    play: (world, { namespace, inMinutes }) => setWindow(world, namespace, inMinutes),
  }),
  approve: step({
    weight: 3,
    draw: (random) => ({ now: random.chance(20) }),
    play: ({ operator }, { now }) => operator.approve(now),
  }),
  "pause the rollout, or go on": step({
    weight: 2,
    draw: () => ({}),
    play: (world) => unpause(world) || world.operator.pause(),
  }),
  "open every gate": step({
    weight: 0,
    takesTime: true,
    draw: () => ({}),
    async play(world) {
      await comeToRest(world);
      await world.time.during(Promise.resolve(unpause(world)));
      await world.time.pass(1_000);
      await world.time.during(world.operator.approve(true));
      await comeToRest(world);
      // reference/releases.md: "The revision becomes stable only when one passes, or with `resume`"
      if ((world.definition.status.rollout.gate?.reason ?? "Proof") !== "Proof")
        world.fail("a rollout ends, or says why not", `${messageOf(world.definition)}`);
    },
  }),
};
