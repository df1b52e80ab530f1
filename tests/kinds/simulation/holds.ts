/** Histories in which the instances of two kinds compete for a few host names. A Service stands for the route. */

import { kindsNamespace } from "@slipway/kinds/controller";
import type { JsonObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { backUp, restore } from "../../support/restore.ts";
import { type Live, messageOf, stateOf } from "../support/live.ts";
import { kinds, objectsOfRouted } from "./kind.ts";
import { keyOf } from "./objects.ts";
import type { Random } from "./random.ts";
import { comeToRest } from "./rest.ts";
import type { StepType } from "./steps.ts";
import { drillNamespace, tenants, type World } from "./world.ts";

const routed = ["Blog", "Shop"].map((kind) => ({ ...kinds.app, kind }));
const step = <Choice>(type: StepType<Choice>) => type;
const ignore = () => {}; // the object is gone already
const instancesIn = (world: World) => routed.flatMap(({ kind }) => world.all(kind));
const routesIn = (world: World) => world.all("Service").filter(({ spec }) => spec.externalName);
const hostOf = (route: Live | undefined): string | undefined => route?.spec.externalName;
// reference/unique-values.md: "kubectl get controllerrevisions -n slipway-kinds -l slipway/hold"
const isHold = ({ metadata }: Live) => metadata.labels?.["slipway/hold"] !== undefined;
const holdsIn = (world: World) => world.all("ControllerRevision").filter(isHold);
const isUsed = (world: World, hold: Live) => routesIn(world).some((each) => hold.data.value === `host=${hostOf(each)}`);
const drawPlace = (random: Random) => {
  const { kind } = random.pick(routed);
  return { kind, namespace: random.pick(tenants), name: kind.toLowerCase() };
};

export async function startHolds(world: World): Promise<void> {
  for (const { kind } of routed) for (const object of objectsOfRouted(kind)) await world.apply(object);
  for (const kind of [...routed, kinds.service]) await world.follow(kind);
  // reference/unique-values.md: "A copy's Ingress exists until the controller has deleted it."
  const isWritten = (route: Live | undefined) => route?.metadata.ownerReferences !== undefined;
  const isOriginal = (route: Live) => route.metadata.namespace !== drillNamespace;
  world.onChange((before, after) => {
    if (after?.kind !== "Service" || !isWritten(after) || hostOf(before) === hostOf(after)) return;
    const rivals = routesIn(world).filter(
      (each) => hostOf(each) === hostOf(after) && (isOriginal(each) || isWritten(each)),
    );
    if (rivals.length > 1) world.fail("a value has one holder", `${rivals.map(({ metadata }) => keyOf(metadata))}`);
  });
}

async function settle(world: World): Promise<void> {
  await comeToRest(world);
  const unused = () => holdsIn(world).filter((hold) => !isUsed(world, hold));
  // reference/unique-values.md: "A grant is restored before its instance. | It waits an hour for the instance"
  const mayWait = ({ metadata: { uid } }: Live) => world.restored.has(uid);
  if (unused().some(mayWait)) await world.time.pass(3_700_000);
  const hosts = routesIn(world).map(hostOf);
  if (new Set(hosts).size < hosts.length) world.fail("a value has one holder", `at rest, the routes have ${hosts}`);
  for (const { data } of unused()) world.fail("an unused value is free", data.value);
  for (const instance of instancesIn(world)) {
    const { host } = instance.spec;
    const hasRoute = hostOf(world.find("Service", instance.metadata)) === host;
    if (!hosts.includes(host) || stateOf(instance) !== (hasRoute ? "True Ready" : "False ApplyFailed, stalled"))
      world.fail("a waiter gets a free value", `${keyOf(instance.metadata)}: ${messageOf(instance)}`);
  }
}

export const holdSteps = {
  "ask for a host": step({
    weight: 8,
    draw: (random) => ({ ...drawPlace(random), host: random.pick(["a", "a", "b", "c"]) }),
    play: (world, { kind, host, ...metadata }) =>
      world.apply({ apiVersion: "acme.example/v1", kind, metadata, spec: { host } }),
  }),
  "give up a host": step({
    weight: 3,
    draw: (random) => ({ ...drawPlace(random), how: random.pick(["Background", "Foreground", "Orphan"]) }),
    play: (world, { kind, how, ...place }) => world.remove(world.find(kind, place), how).catch(ignore),
  }),
  "forge a note": step({
    weight: 1,
    draw: (random) => ({ ...drawPlace(random), host: random.pick(["a", "b"]) }),
    async play(world, { host, ...place }) {
      const value: JsonObject = { "slipway/unique": JSON.stringify({ format: 1, values: [`host=${host}`] }) };
      const ref = { ...place, ...kinds.service };
      if (world.find(place.kind, place) === undefined) return;
      await world.admin
        .patch(ref, [{ op: "add", path: "/metadata/annotations", value }], { fieldManager: "tenant" })
        .catch(ignore);
    },
  }),
  "copy the routes": step({
    weight: 1,
    takesTime: true,
    draw: (random) => ({ namespace: random.pick(tenants), keepsManagers: random.chance(50) }),
    async play(world, { namespace, keepsManagers }) {
      await settle(world);
      const backup = await world.time.during(backUp(world.admin, [kinds.service, ...routed], { namespace }));
      await world.time.during(
        restore(world.admin, backup, { keepsManagers, namespaces: { [namespace]: drillNamespace } }),
      );
      await settle(world);
    },
  }),
  "restore the routes": step({
    weight: 1,
    takesTime: true,
    draw: (random) => ({
      isReversed: random.chance(50),
      holdsComeFirst: random.chance(50),
      keepsManagers: random.chance(50),
    }),
    async play(world, { isReversed, holdsComeFirst, keepsManagers }) {
      const { admin, time, controller } = world;
      await settle(world);
      // reference/unique-values.md: "neither are a tenant's own edits of a child"
      // A tenant who waits for a host, and has forged that host into its own route's note, has made the route look like a copy.
      const disguised = instancesIn(world)
        .filter(({ metadata, spec }) => {
          const route = routesIn(world).find((each) => keyOf(each.metadata) === keyOf(metadata));
          const note = route?.metadata.annotations?.["slipway/unique"];
          return hostOf(route) !== spec.host && note?.includes(`"host=${spec.host}"`);
        })
        .map(({ metadata }) => keyOf(metadata));
      // The host of such a route becomes free, so those that wait for it may move.
      const freed = routesIn(world).flatMap((each) => (disguised.includes(keyOf(each.metadata)) ? [hostOf(each)] : []));
      const heirs = instancesIn(world).flatMap(({ metadata, spec }) =>
        freed.includes(spec.host) ? keyOf(metadata) : [],
      );
      const summarize = () =>
        `${routesIn(world)
          .filter(({ metadata }) => ![...disguised, ...heirs].includes(keyOf(metadata)))
          .map((each) => `${keyOf(each.metadata)} ${hostOf(each)}`)
          .sort((a, b) => a.localeCompare(b))}`;
      const before = summarize();
      const holds = (await time.during(backUp(admin, [kinds.revision], { namespace: kindsNamespace }))).filter(isHold);
      const shown = [...routesIn(world), ...(isReversed ? instancesIn(world).reverse() : instancesIn(world))];
      const others = await time.during(Promise.all(shown.map((each) => world.fetch(each))));
      const backup = holdsComeFirst ? [...holds, ...others] : [...others, ...holds];
      controller.kill();
      for (const object of backup) await time.during(admin.delete(refOf(object)).catch(ignore));
      controller.start();
      for (const object of backup) {
        await time.during(restore(admin, [object], { keepsManagers }));
        if (isHold(object)) world.restored.add(world.find(object.kind, object.metadata)?.metadata.uid);
        await time.pass(5_000);
      }
      await settle(world);
      if (summarize() !== before) world.fail("a restore keeps the holders", `${summarize()}, but before: ${before}`);
    },
  }),
  "settle the hosts": step({ weight: 1, takesTime: true, draw: () => ({}), play: settle }),
};
