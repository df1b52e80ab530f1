/** The platform team drops a right or a status field that running code still has, by a command or by a sync. */
import { type Live, messageOf, stateOf } from "../support/live.ts";
import { definitionOf, type Publication, roles } from "./kind.ts";
import { nameOf } from "./objects.ts";
import { comeToRest, restartAtRest } from "./rest.ts";
import { step } from "./steps.ts";
import { order } from "./tenant.ts";
import { statusFields } from "./view.ts";
import { drillNamespace, type World } from "./world.ts";

const rule = "a definition serves the code that runs";

/** They need every entry that a step drops. Their namespace has no quota. */
const witnesses = ["v", "w"].map((name) => ({ namespace: drillNamespace, name }));
const role = roles.find(({ kind }) => kind === "ClusterRole") as Live;

/** Longer than a deadline, and than a dead controller stays away. */
const stalledMs = 90_000;

export const dropSteps = {
  /** `rest.ts` checks that each App has the field of its own revision. */
  "rename the status": step({
    weight: 0,
    draw: (random) => ({ statusField: random.pick(statusFields), by: random.pick(["command", "sync"]) }),
    async play(world, { statusField, by }) {
      const refusals =
        by === "command" ? await world.operator.plan(definitionOf({ ...world.published, statusField })) : [];
      if (refusals.length === 0) await world.publish({ statusField });
    },
  }),
  /** A sync is followed by a commit that puts the entry back. */
  "drop a right": step({
    weight: 0,
    takesTime: true,
    draw: (random) => ({
      entry: random.pick(["serviceaccounts", "secrets", "vaults.acme.example"]),
      by: random.pick(["command", "sync", "sync"]),
      crashes: random.chance(50),
      isRoleFirst: random.chance(50),
      gapMs: random.pick([0, 50, 3_000]),
      diesAtWrite: random.pick([undefined, 1, 2, 4]),
    }),
    async play(world, { entry, by, crashes, isRoleFirst, gapMs, diesAtWrite }) {
      const { time } = world;
      const spec = { image: "web:1", store: true, gate: "lookup", nested: entry.startsWith("vaults") };
      for (const at of witnesses) await time.during(order(world, at, spec));
      await comeToRest(world);
      if (world.violation || witnesses.some((at) => stateOf(world.find("App", at)) !== "True Ready")) return;

      const next: Publication = { ...world.published, config: { release: 6, ...(crashes && { flaw: "crashes" }) } };
      const lacking = without(definitionOf(next), entry);
      if (by === "command") {
        const refusals = await time.during(world.operator.plan(lacking));
        if (!refusals.join().includes(`"${entry}" must stay`)) world.fail(rule, `the plan drops ${entry}`);
        return;
      }
      const sync = async (...objects: Live[]) => {
        for (const each of isRoleFirst ? objects : objects.toReversed()) {
          await time.during(world.apply(each));
          await time.pass(gapMs);
        }
      };
      const before = runningOf(world);
      if (diesAtWrite) world.controller.death = { atWrite: diesAtWrite, lands: true, downMs: 1_000 };
      await sync(roleWithout(entry), lacking);
      await time.pass(stalledMs);
      await restartAtRest(world);
      const said = `${stateOf(world.definition)}: ${messageOf(world.definition)}`;
      if (!said.includes(`stalled: Put "${entry}" back`)) world.fail(rule, `the definition is ${said}`);
      const after = runningOf(world);
      const changed = before.find((each) => !after.includes(each));
      if (changed !== undefined) world.fail(rule, `${changed} has changed`);
      world.published = next;
      await sync(role, definitionOf(next));
    },
  }),
};

function without({ spec, ...rest }: Live, entry: string): Live {
  const [creates, reads] = [spec.creates, spec.reads].map((names: string[]) => names.filter((each) => each !== entry));
  return { ...rest, spec: { ...spec, creates, reads } } as Live;
}

function roleWithout(entry: string): Live {
  const rules = role.rules
    .map((each: Live) => ({
      ...each,
      resources: each.resources.filter((name: string) => name !== entry.split(".")[0]),
    }))
    .filter(({ resources }: Live) => resources.length > 0);
  return { ...role, rules };
}

/** The revision of each instance, and the version of each child. */
function runningOf(world: World): readonly string[] {
  const all = (...kinds: string[]) => kinds.flatMap((kind) => world.all(kind));
  return [
    ...all("App", "Vault").map((each) => `${nameOf(each)} at ${each.status?.revision}`),
    ...all("ConfigMap", "Secret", "Deployment", "StatefulSet").map(
      (each) => `${nameOf(each)} at ${each.metadata.resourceVersion}`,
    ),
  ];
}
