/** What must hold once nothing happens any more. */

import { kindsNamespace, withdrawnOf } from "@slipway/kinds/controller";
import { type Live, messageOf, stateOf } from "../live.ts";
import { checkActionsAtRest } from "./action-invariants.ts";
import { brokenImage, childrenOf, childrenOfVault, defaultPort, flawOf } from "./children.ts";
import { checkOwnersAtRest, controllerOf } from "./deletion-invariants.ts";
import { isOpen } from "./gates.ts";
import { checkGrowth } from "./growth.ts";
import { isForeign, isPaused, nameOf } from "./invariants.ts";
import { progressDeadlineSeconds } from "./kind.ts";
import { keyOf, type World } from "./world.ts";

/** Longer than the controller waits for anything: its longest wait is that for a wave. */
const quietMs = (120 + progressDeadlineSeconds + 20) * 1000;
const patienceMs = 20 * 60_000;

/** Lets the faults end and time pass until nothing has changed for a while, and checks the result. */
export async function comeToRest(world: World): Promise<void> {
  const { controller, time } = world;
  const end = Date.now() + patienceMs;
  const mostWrites = controller.writes.length + 2_000;
  for (let [busyAt, writes] = [Date.now(), -1]; Date.now() - busyAt < quietMs; await time.pass(5_000)) {
    if (!controller.isWell || writes !== controller.writes.length) busyAt = Date.now();
    busyAt = Math.max(busyAt, world.changedAt);
    writes = controller.writes.length;
    if (Date.now() > end || writes > mostWrites)
      world.fail("nothing is written at rest", `${controller.writes.at(-1)}`);
    if (world.violation !== undefined) return;
  }
  checkRollout(world);
  world.wanted.clear();
  for (const instance of world.all("App")) checkInstance(world, instance);
  checkOwnersAtRest(world);
  checkActionsAtRest(world);
}

/** A controller that remembers nothing must agree with the one before. */
export async function restartAtRest({ controller, time }: World): Promise<string | undefined> {
  const count = controller.writes.length;
  controller.death = undefined;
  controller.start();
  await time.pass(10_000);
  return controller.writes[count];
}

function checkRollout(world: World): void {
  const { definition } = world;
  const state = stateOf(definition);
  const fail = (fact: string) => world.fail("a rollout ends, or says why not", fact);
  if (!/^True Ready|^False (RolloutStopped|RevisionRejected|Withdrawn), stalled/.test(state))
    fail(`the definition is ${state}: ${messageOf(definition)}`);
  for (const instance of world.all("App").filter((each) => !isPaused(each))) {
    const { revision } = instance.status ?? {};
    const staysBehind =
      (world.published.stages !== undefined && definition.status.rollout?.gate !== undefined) || // `open every gate` checks that these end
      awaitsOnlyCanary(world) ||
      world.published.hold.includes(instance.metadata.namespace ?? "") ||
      definition.status.rollout?.skipped?.includes(keyOf(instance.metadata));
    const lags = state === "True Ready" && revision !== definition.status.revision && !staysBehind;
    if (lags || withdrawnOf(definition).includes(revision)) fail(`${nameOf(instance)} still runs ${revision}`);
  }
}

/** A kind's only instance gets a revision while it still starts. Later ones wait for its proof, and the definition must name it. */
function awaitsOnlyCanary(world: World): boolean {
  const { revision, rollout: { gate, tried } = {} as Live } = world.definition.status;
  const canary = world.all("App").find(({ metadata }) => keyOf(metadata) === tried?.key);
  if (canary?.status.revision !== revision || !tried.wasSettling || gate?.reason !== "Proof") return false;
  return stateOf(canary).startsWith("False") && `${messageOf(world.definition)}`.includes(tried.key);
}

function checkInstance(world: World, instance: Live): void {
  const state = stateOf(instance);
  const subject = `${nameOf(instance)} (${state}: ${messageOf(instance)})`;
  const expected = expectationOf(world, instance);
  if (state !== expected.state) world.fail("Ready is true at rest", `${subject} should be ${expected.state}`);
  const difference = expected.children && findDifference(world, instance, expected.children);
  if (difference !== undefined) world.fail("instances equal their render", `${subject} ${difference}`);
  if (difference === undefined && state === "True Ready") checkStores(world, instance, expected.children ?? []);
}

/** Checks that a nested instance has its store too. A store that is wanted now needs a new edit in order to go. */
function checkStores(world: World, instance: Live, children: readonly Live[]): void {
  const { namespace, name = "" } = instance.metadata;
  const vault = children.find(({ kind }) => kind === "Vault");
  const restored = world.find("Vault", instance.metadata);
  const kept = restored && world.unattributed.has(restored.metadata.uid) && { tier: restored.spec.tier };
  for (const store of vault
    ? childrenOfVault(name, { ...kept, ...vault.spec })
    : children.filter(({ kind }) => kind === "StatefulSet")) {
    const at = { namespace, name: store.metadata.name };
    const live = world.find("StatefulSet", at);
    if (!contains(live, store)) world.fail("instances equal their render", `${nameOf(instance)} lacks its store`);
    checkGrowth(world, namespace, store);
    world.givenUp.delete(keyOf(at));
    world.wanted.add(live?.metadata.uid);
  }
}

/** An instance is ready unless the history has given it a cause. It has all its children unless one is refused. */
function expectationOf(world: World, instance: Live): { state: string; children?: Live[] } {
  const { namespace, name = "", deletionTimestamp } = instance.metadata;
  if (deletionTimestamp !== undefined) return { state: "gone" };
  if (isPaused(instance)) return { state: "Unknown Paused" };
  const revision = world.find("ControllerRevision", { namespace: kindsNamespace, name: instance.status?.revision });
  if (revision === undefined) return { state: "on a stored revision" };
  const { config } = revision.data;
  if (flawOf(name, config) === "throws") return { state: "False RenderFailed, stalled" };

  const { size, replicas = 1, ...others } = world.specs.get(keyOf(instance.metadata)) as Live;
  const waits = others.needs && !isOpen(world, instance.metadata, "need");
  const spec = { port: defaultPort, ...others, replicas: size ?? replicas };
  const isGateOpen = others.gate === undefined || isOpen(world, instance.metadata, others.gate);
  const password = atob(world.passwords.get(keyOf(instance.metadata)) ?? "");
  const all = childrenOf(name, spec as never, config, password, isGateOpen) as Live[];
  const children = waits ? all.slice(0, others.gate === "observed" ? 1 : 0) : all;
  const liveOf = ({ kind, metadata }: Live) => world.find(kind, { namespace, name: metadata.name });
  if (children.map(liveOf).some(isForeign)) return { state: "False NotOwned, stalled" };
  if (children.some((each) => each.kind === "ConfigMap" && !liveOf(each)) && isFull(world, namespace))
    return { state: "False ApplyFailed, stalled" };
  return {
    state: waits || JSON.stringify(children).includes(brokenImage) ? "False Waiting, stalled" : "True Ready",
    children,
  };
}

function findDifference(world: World, instance: Live, children: readonly Live[]): string | undefined {
  const { namespace, name, uid } = instance.metadata;
  const liveOf = ({ kind, metadata }: Live) => world.find(kind, { namespace, name: metadata.name });
  for (const child of children) {
    const live = liveOf(child);
    if (live === undefined && child.kind === "Job") continue; // a backup leaves out those that have run
    const isOwned = live !== undefined && controllerOf(live) === uid;
    if (!contains(live, child) || isOwned === (child.kind === "PersistentVolumeClaim"))
      return `has ${JSON.stringify(live)} for ${JSON.stringify(child)}`;
    if (child.kind === "Vault" && child.spec.tier !== live?.spec.tier) continue; // `checkStores` judges that
    if (contains(child.data, live?.data)) world.unattributed.delete(live?.metadata.uid);
    else if (!world.unattributed.has(live?.metadata.uid))
      return `keeps a dropped field in ${JSON.stringify(live?.data)}`;
  }
  if (stateOf(instance) !== "True Ready") return undefined; // until then, what a revision drops stays
  const dropped = [world.find("ConfigMap", { namespace, name: `${name}-extra` }), world.find("Job", instance.metadata)]
    .filter((live) => !children.map(liveOf).includes(live) && !isInheritedOrphan(world, instance, live))
    .find((live) => live !== undefined && !isForeign(live) && !world.unattributed.has(live.metadata.uid));
  return dropped && `keeps ${nameOf(dropped)}`;
}

/** Neither an edit nor a revision has dropped an earlier instance's orphan, so it may wait for one, but the new instance must name it. */
function isInheritedOrphan(world: World, instance: Live, live: Live | undefined): boolean {
  if (live === undefined || !world.orphaning.has(world.lastOwners.get(live.metadata.uid))) return false;
  const record = instance.status.children.find(
    ({ kind, name }: Live) => kind === live.kind && name === live.metadata.name,
  );
  return (
    record?.prune === "AfterNextChange" && `${messageOf(instance)}`.includes(`${live.kind}/${keyOf(live.metadata)}`)
  );
}

function isFull(world: World, namespace: string | undefined): boolean {
  const limit = world.find("ResourceQuota", { namespace, name: "limits" })?.spec.hard["count/configmaps"];
  return world.all("ConfigMap").filter(({ metadata }) => metadata.namespace === namespace).length >= Number(limit);
}

/** Whether `whole` has every field of `part`. The server adds defaults. A claim template keeps its first size, so `checkGrowth` looks at the claim. */
function contains(whole: unknown, part: unknown): boolean {
  if (typeof part !== "object" || part === null) return whole === part;
  return Object.entries(part).every(
    ([key, value]) => key === "volumeClaimTemplates" || contains((whole as Live | undefined)?.[key], value),
  );
}
