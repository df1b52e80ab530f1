/** What can happen in a history. To add a step, add an entry. A step that does not apply to the world does nothing. */

import { consent, runByHand } from "./adoptions.ts";
import { brokenImage } from "./children.ts";
import { isForeign, isLegacy, keyOf, type Place } from "./objects.ts";
import type { Random } from "./random.ts";
import { comeToRest } from "./rest.ts";
import { drill, loseAndRestore } from "./restores.ts";
import { edit, order, pause, set } from "./tenant.ts";
import { tenants, type World } from "./world.ts";

export interface StepType<Choice> {
  /** How often it is drawn, compared with the others. */
  readonly weight: number;
  /** Returns plain data that does not depend on the world, so that any step can be left out of a history. */
  draw(random: Random): Choice;
  play(world: World, choice: Choice): unknown;
  /** Whether `play` moves the time itself. @default false */
  readonly takesTime?: boolean;
}

export const step = <Choice>(type: StepType<Choice>) => type;

const names = ["a", "b", "c"];
const drawPlace = (random: Random) => ({ namespace: random.pick(tenants), name: random.pick(names) });
const drawFields = (random: Random) => ({
  image: random.pick(["web:1", "web:2", "web:3", "web:4", "web:5", brokenImage]),
  replicas: random.pick([undefined, 2, 3]),
  size: random.pick([undefined, undefined, 4]), // it is left out until the kind is renamed
  note: random.pick([undefined, "x", "y"]),
  volume: random.chance(50),
  extra: random.chance(50),
  migration: random.pick([undefined, undefined, undefined, "migrate:1", "migrate:2"]),
});

const handEdits: Record<string, (world: World, at: Place) => unknown> = {
  "change data": (world, at) => set(world, world.find("ConfigMap", at), "/data/release", "edited"),
  "change the image": (world, at) =>
    set(world, world.find("Deployment", at), "/spec/template/spec/containers/0/image", "edited"),
  "delete the ConfigMap": (world, at) => world.remove(world.find("ConfigMap", at)),
  "delete the Deployment": (world, at) => world.remove(world.find("Deployment", at)),
  "delete the Secret": (world, at) => world.remove(world.find("Secret", at)),
};

export const steps = {
  /** Creates an instance, or replaces its spec. */
  order: step({
    weight: 8,
    draw: (random) => ({ at: drawPlace(random), spec: drawFields(random) }),
    play: (world, { at, spec }) => order(world, at, spec),
  }),
  edit: step({
    weight: 6,
    draw(random) {
      const [field, value] = random.pick(Object.entries(drawFields(random)));
      return { at: drawPlace(random), field, value };
    },
    play: (world, { at, field, value }) => edit(world, at, { [field]: value }),
  }),
  delete: step({
    weight: 3,
    draw: (random) => ({ at: drawPlace(random), how: random.pick(["Background", "Foreground", "Orphan"]) }),
    play: (world, { at, how }) => world.remove(world.find("App", at), how),
  }),
  pause: step({
    weight: 2,
    draw: (random) => ({ at: drawPlace(random), isPaused: random.chance(60) }),
    play: (world, { at, isPaused }) => pause(world, at, isPaused),
  }),
  publish: step({
    weight: 8,
    draw: (random) => ({
      release: random.below(3),
      ...(random.chance(50) && { flaw: random.pick(["throws", "crashes", "crashes", "drops children"]) }),
      ...(random.chance(30) && { only: random.pick(names) }),
    }),
    play: (world, config) => world.publish({ config }),
  }),
  /** Publishes v2. Revisions from before still know the old name of the field. */
  rename: step({ weight: 2, draw: () => ({}), play: (world) => world.publish({ isRenamed: true }) }),
  /** Orders an instance for objects that exist. Without consent they stay foreign, until this step comes again. */
  adopt: step({
    weight: 4,
    draw: (random) => ({ at: drawPlace(random), spec: drawFields(random), consents: random.chance(70) }),
    async play(world, { at, spec, consents }) {
      await runByHand(world, at);
      if (consents) await consent(world, at);
      await order(world, at, spec);
    },
  }),
  undo: step({
    weight: 2,
    draw: () => ({}),
    play: ({ operator }) => operator.undo(),
  }),
  resume: step({
    weight: 2,
    draw: (random) => ({ skip: random.chance(40) ? [keyOf(drawPlace(random))] : [] }),
    play: ({ operator }, { skip }) => operator.resume(skip),
  }),
  hold: step({
    weight: 2,
    draw: (random) => ({ hold: tenants.filter(() => random.chance(40)), minReadySeconds: random.pick([0, 0, 10]) }),
    play: (world, settings) => world.publish(settings),
  }),
  "edit by hand": step({
    weight: 4,
    draw: (random) => ({ at: drawPlace(random), how: random.pick(Object.keys(handEdits)) }),
    play: (world, { at, how }) => isLegacy(world.find("Secret", at)) || handEdits[how]?.(world, at),
  }),
  /** Takes the name of a child, or copies a child's labels. The same step again deletes the object. */
  "foreign object": step({
    weight: 3,
    draw: (random) => ({ at: drawPlace(random), suffix: random.pick(["extra", "copy"]) }),
    async play(world, { at, suffix }) {
      const labels = suffix === "copy" ? world.find("Deployment", at)?.metadata.labels : undefined;
      const metadata = { ...at, name: `${at.name}-${suffix}`, labels };
      const present = world.find("ConfigMap", metadata);
      if (isForeign(present)) return world.remove(present);
      if (present !== undefined || world.find("ResourceQuota", { ...at, name: "limits" })) return;
      await world.admin.create({ apiVersion: "v1", kind: "ConfigMap", metadata, data: { theirs: "yes" } });
    },
  }),
  quota: step({
    weight: 2,
    draw: (random) => ({ namespace: random.pick(tenants), configMaps: random.pick([undefined, 1, 2, 3]) }),
    play(world, { namespace, configMaps }) {
      const metadata = { namespace, name: "limits" };
      if (configMaps === undefined) return world.remove(world.find("ResourceQuota", metadata));
      const spec = { hard: { "count/configmaps": String(configMaps) } };
      return world.admin.apply({ apiVersion: "v1", kind: "ResourceQuota", metadata, spec }, { fieldManager: "admin" });
    },
  }),
  restore: step({
    weight: 2,
    takesTime: true,
    draw: (random) => ({
      namespace: random.chance(40) ? random.pick(tenants) : undefined,
      keepsManagers: random.chance(50),
      fromGit: random.chance(50),
      atRest: random.chance(50),
    }),
    play: loseAndRestore,
  }),
  drill: step({
    weight: 1,
    draw: (random) => ({ namespace: random.pick(tenants), keepsManagers: random.chance(50) }),
    play: (world, { namespace, keepsManagers }) => drill(world, namespace, keepsManagers),
  }),
  die: step({
    weight: 6,
    draw: (random) => ({
      atWrite: 1 + random.below(12),
      lands: random.chance(50),
      downMs: random.pick([0, 1_000, 20_000]),
    }),
    play: ({ controller }, death) => (controller.death = death),
  }),
  lag: step({
    weight: 4,
    draw: (random) => ({
      kind: random.pick(["App", "KindDefinition", "ControllerRevision", "ConfigMap", "Secret", "Deployment", "Job"]),
      ms: random.pick([100, 3_000, 20_000]),
    }),
    play: ({ controller }, { kind, ms }) => controller.lag(kind, ms),
  }),
  "cut watches": step({
    weight: 3,
    draw: (random) => ({ how: random.pick(["expired", "connection", "end"]) }),
    async play({ cluster, controller }, { how }) {
      controller.fallBehind(2_000); // it waits before it watches again
      if (how === "expired") await cluster.expireHistory();
      cluster.cutWatches(how);
    },
  }),
  outage: step({
    weight: 1,
    draw: (random) => ({ ms: random.pick([20, 500, 5_000]) }),
    play: ({ controller }, { ms }) => controller.loseServer(ms),
  }),
  rest: step({ weight: 1, takesTime: true, draw: () => ({}), play: comeToRest }),
};
