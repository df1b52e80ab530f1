/** What tenants write. The world keeps their specs, so that instances are not judged by what a watch says about them. */

import { refOf } from "@slipway/objects/cluster";
import { type Live, stateOf } from "../support/live.ts";
import { type Spec, storeOf, vaultStoreOf } from "./children.ts";
import { diskNameOf } from "./disks.ts";
import { kinds } from "./kind.ts";
import { keyOf, type Place } from "./objects.ts";
import type { World } from "./world.ts";

export const set = (world: World, object: Live | undefined, path: string, value: unknown) =>
  object && world.admin.patch(refOf(object), [{ op: "add", path, value }] as never, { fieldManager: "kubectl-edit" });

const only = (spec: object, known: object) =>
  Object.fromEntries(Object.entries(spec).filter(([field, value]) => value !== undefined && field in known));

/** Tenants' manifests stay at v1, and an apply fails on a field that is not served. Fields that an edit has set stay. */
export async function order(world: World, at: Place, fields: object): Promise<void> {
  const spec = only({ ...fields, size: undefined }, fields);
  const instance = { apiVersion: "acme.example/v1", kind: "App", metadata: at, spec };
  const before = world.find("App", at) && world.specs.get(keyOf(at));
  const stored: Live = await world.admin.apply(instance, { fieldManager: "tenant", force: true });
  const kept = Object.entries(before ?? {}).filter(([field, value]) => stored.spec[field] === value);
  note(world, at, { ...Object.fromEntries(kept), ...spec });
}

/** Leaves out the fields that are not served yet. */
export async function edit(world: World, at: Place, change: object): Promise<void> {
  const crd = (await world.admin.get({ ...kinds.crd, namespace: "", name: "apps.acme.example" })) as Live;
  const served = crd.spec.versions[0].schema.openAPIV3Schema.properties.spec.properties;
  const spec = only({ ...world.specs.get(keyOf(at)), ...change }, served);
  if (await set(world, world.find("App", at), "/spec", spec)) note(world, at, spec);
}

export async function pause(world: World, at: Place, isPaused: boolean): Promise<void> {
  const instance = world.find("App", at);
  if (instance === undefined) return;
  const { annotations } = (await world.fetch(instance)).metadata;
  await set(world, instance, "/metadata/annotations", { ...annotations, "slipway/paused": String(isPaused) });
}

/** A deletion waits if its hooks cannot be rendered, so the tenant skips them. */
export function skipBrokenHooks(world: World): void {
  world.onChange((_before, app) => {
    if (app?.kind !== "App" || !app.metadata.deletionTimestamp || !stateOf(app).includes("RenderFailed")) return;
    world.skipsHooks.add(app.metadata.uid);
    setTimeout(() => set(world, app, "/metadata/annotations/slipway~1hook", "skip")?.catch(() => {}));
  });
}

/** Keeps a spec, and notes the stores that it gives up. Choosing another gate counts, because that one may be closed. */
function note(world: World, { namespace, name = "" }: Place, spec: Partial<Spec>): void {
  const before: Partial<Spec> = world.specs.get(keyOf({ namespace, name })) ?? {};
  const giveUp = (store: string | undefined) => store && world.givenUp.add(keyOf({ namespace, name: store }));
  if (storeOf(name, before) !== storeOf(name, spec) || before.gate !== spec.gate) giveUp(storeOf(name, before));
  if (before.nested && !spec.nested) giveUp(vaultStoreOf(name));
  world.disks.noteEdit(
    keyOf({ namespace, name: diskNameOf(name) }),
    before,
    spec,
    world.find("App", { namespace, name }),
  );
  world.specs.set(keyOf({ namespace, name }), spec);
}
