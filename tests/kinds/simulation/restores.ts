/** Losing a cluster or a namespace, and restoring it. */

import { kindsNamespace } from "@slipway/kinds/controller";
import { refOf } from "@slipway/objects/cluster";
import { backUp, type RestoreOptions, restore } from "../../support/restore.ts";
import type { Live } from "../support/live.ts";
import { kinds } from "./kind.ts";
import { isPaused, keyOf } from "./objects.ts";
import { comeToRest } from "./rest.ts";
import { drillNamespace, tenantKinds, tenants, type World } from "./world.ts";

export interface Disaster {
  /** @default every namespace, and the kind */
  readonly namespace?: string | undefined;
  readonly keepsManagers: boolean;
  /** Whether the definition comes from Git instead of the backup. */
  readonly fromGit: boolean;
  /** Whether the backup is taken at rest. It then has to bring back exactly what ran. */
  readonly atRest: boolean;
}

export async function loseAndRestore(world: World, { namespace, keepsManagers, fromGit, atRest }: Disaster) {
  if (atRest) await comeToRest(world);
  const before = summarize(world);
  await world.time.during(
    (async () => {
      const ofKind = namespace === undefined ? await backUpKind(world) : [];
      const ofTenants = await backUpTenants(world, namespace ? [namespace] : [...tenants, drillNamespace]);
      world.controller.kill();
      await lose(world, [...objectsIn(world, namespace), ...ofKind]);
      const backup = [...ofKind.filter(({ kind }) => !fromGit || kind !== "KindDefinition"), ...ofTenants];
      await bringBack(world, backup, { keepsManagers });
      await world.publish({});
      world.controller.start();
    })(),
  );
  if (!atRest) return;
  await comeToRest(world);
  const changed = summarize(world).find((line) => !before.includes(line));
  if (changed !== undefined) world.fail("a restore brings back what ran", `${changed}, but before: ${before}`);
}

/** Loses a namespace, and lets the controller see the restored children for a minute before their instances follow. */
export async function restoreChildrenFirst(
  world: World,
  { namespace, keepsManagers }: { namespace: string; keepsManagers: boolean },
) {
  const { time, controller } = world;
  const backup = await time.during(backUpTenants(world, [namespace]));
  controller.kill();
  await time.during(lose(world, objectsIn(world, namespace)));
  const children = backup.filter(({ kind }) => kind !== "App");
  await time.during(bringBack(world, children, { keepsManagers }));
  controller.start();
  await time.pass(60_000);
  await time.during(
    bringBack(
      world,
      backup.filter(({ kind }) => kind === "App"),
      { keepsManagers },
    ),
  );
}

function objectsIn(world: World, namespace: string | undefined): Live[] {
  return tenantKinds
    .flatMap(({ kind }) => world.all(kind))
    .filter(({ metadata }) => (namespace ?? metadata.namespace) === metadata.namespace);
}

/** Restores a namespace under another name, while the controller runs. */
export async function drill(world: World, namespace: string, keepsManagers: boolean): Promise<void> {
  if ([...world.all("Secret"), ...world.all("App")].some(({ metadata }) => metadata.namespace === drillNamespace))
    return;
  const backup = await backUpTenants(world, [namespace]);
  const names = backup.filter(({ kind }) => kind === "App").map(({ metadata }) => metadata.name);
  for (const name of names) {
    world.specs.set(keyOf({ namespace: drillNamespace, name }), world.specs.get(keyOf({ namespace, name })) ?? {});
    const password = world.passwords.get(keyOf({ namespace, name }));
    if (password !== undefined) world.passwords.set(keyOf({ namespace: drillNamespace, name }), password);
  }
  await bringBack(world, backup, { keepsManagers, namespaces: { [namespace]: drillNamespace } });
}

function summarize(world: World): string[] {
  // guide/back-up-and-restore.md: "A paused instance has no `status.revision` until its pause ends."
  const running = world.all("App").filter((each) => !isPaused(each) || each.status?.revision !== undefined);
  return [
    ...running.map(({ metadata, status }) => `${keyOf(metadata)} runs ${status?.revision}`),
    ...world.all("Job").map(({ metadata }) => `the Job ${keyOf(metadata)} has the uid ${metadata.uid}`),
  ];
}

async function backUpKind({ admin }: World): Promise<Live[]> {
  const revisions = await backUp(admin, [kinds.revision], { namespace: kindsNamespace });
  return [...revisions, ...(await backUp(admin, [kinds.definition]))];
}

/** The copies of objects that an earlier restore has left without their managers. No later backup brings those back. */
const unattributedCopies = new WeakSet<Live>();

async function backUpTenants(world: World, namespaces: readonly string[]): Promise<Live[]> {
  const objects: Live[] = await backUp(world.admin, tenantKinds);
  for (const each of objects) {
    const uid = world.find(each.kind, each.metadata)?.metadata.uid;
    if (uid !== undefined && world.unattributed.has(uid)) unattributedCopies.add(each);
  }
  return objects.filter(({ metadata }) => namespaces.includes(metadata.namespace ?? "") && !metadata.deletionTimestamp);
}

async function lose(world: World, objects: readonly Live[]): Promise<void> {
  for (const { metadata } of objects) world.removed.add(metadata.uid);
  const ignore = () => {}; // the garbage collector was faster
  for (const object of objects) {
    await world.remove(object).catch(ignore);
    if (world.find(object.kind, object.metadata)?.metadata.uid !== object.metadata.uid) continue;
    world.stripped.add(object.metadata.uid);
    await world.admin.patch(refOf(object), [{ op: "add", path: "/metadata/finalizers", value: [] }]).catch(ignore);
  }
}

/** Quotas are lifted first, because they would refuse a part of the backup. */
async function bringBack(world: World, backup: readonly Live[], options: RestoreOptions): Promise<void> {
  for (const quota of world.all("ResourceQuota")) await world.remove(quota);
  await restore(world.admin, backup, options);
  for (const saved of backup) {
    const namespace = options.namespaces?.[saved.metadata.namespace ?? ""] ?? saved.metadata.namespace;
    const uid = world.find(saved.kind, { namespace, name: saved.metadata.name })?.metadata.uid;
    if (uid === undefined) continue;
    world.restored.add(uid);
    if (!options.keepsManagers || unattributedCopies.has(saved)) world.unattributed.add(uid);
  }
}
