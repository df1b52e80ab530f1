/** Judges a disk as its container sees it: which claim has the file at a path, and which replicas keep their claims. */

import { type Live, messageOf, stateOf } from "../support/live.ts";
import { childrenOfVault, silentRelease } from "./children.ts";
import { type Disk, diskNameOf, diskOf, layouts } from "./disks.ts";
import { type Move, withdrawnOf } from "./moves.ts";
import { isDisposable, keyOf, nameOf } from "./objects.ts";
import type { World } from "./world.ts";

const pathRule = "a path keeps its claim";
const replicaRule = "a replica keeps its claims";
const editRule = "a tenant's edit of a disk is made";
const checkRule = "a revision that would cost data reaches no tenant";

/** A claim that is younger may have come after the controller had decided. */
const decidingMs = 500;

/** A file in each folder where any layout mounts something. */
const files = [...new Set(Object.values(layouts).flatMap(Object.keys))].map((folder) => `${folder}/file`);

export const isDisk = (object: Live | undefined) =>
  object?.kind === "StatefulSet" && "disk" in object.spec.selector.matchLabels;

const mountsOf = (disk: Live): Record<string, string> =>
  Object.fromEntries(
    disk.spec.template.spec.containers[0].volumeMounts.map((each: Live) => [each.mountPath, each.name]),
  );

/** The template of the claim that has a file, if a claim has it. */
function claimAt(mounts: Record<string, string>, file: string): string | undefined {
  let path = file;
  while (path !== "" && !(path in mounts)) path = path.slice(0, path.lastIndexOf("/"));
  return mounts[path] === "scratch" ? undefined : mounts[path];
}

const isAlike = (a: Record<string, string>, b: Record<string, string>) =>
  files.every((file) => claimAt(a, file) === claimAt(b, file));

const layoutOf = (disk: Live) => Object.entries(layouts).find(([, each]) => isAlike(each, mountsOf(disk)))?.[0];

/** What the container would no longer find, unless the author has consented. */
function findLostPath(before: Live, after: Live): string | undefined {
  // reference/data.md: "`ClaimUnmounted`, `ClaimCovered`, `NamespaceAbandoned` | `slipway/unmount`"
  if (after.metadata.annotations?.["slipway/unmount"] !== undefined) return undefined;
  const [had, has] = [mountsOf(before), mountsOf(after)];
  for (const file of files) {
    const [was, is] = [claimAt(had, file), claimAt(has, file)];
    if (was === undefined || was === is) continue;
    if (is !== undefined) return `${file} was on ${was}, and is on ${is}`;
    // reference/consequences.md: "A claim moves to another path or `subPath`, or a volume that is no claim covers a part of it."
    if (!Object.values(has).includes(was)) return `${file} was on ${was}, which is no longer mounted`;
  }
  return undefined;
}

// reference/data.md: "`DataDeleted`, `ClaimsScaledAway` | `slipway/prune: "true"` on the child or the claim"
export const losesReplicas = (before: Live, after: Live) =>
  after.spec.replicas < before.spec.replicas && ![before, after].some(isDisposable);

/** How things were at a rest. */
interface Settled {
  readonly atMs: number;
  readonly app: Live;
  readonly move: Move | undefined;
  readonly definition: Live;
}

/** Whether one new revision is all that has happened to an App since, so that its check has seen the disk as it is. */
function isForeseeable({ moves, definition }: World, app: Live, last: Settled): boolean {
  const { revision, completedRevisions } = last.definition.status;
  return (
    app.metadata.generation === last.app.metadata.generation &&
    moves.presentSinceMs(app) < last.atMs &&
    definition.metadata.generation === (last.definition.metadata.generation ?? 0) + 1 &&
    last.move?.revision === revision &&
    !withdrawnOf(definition).includes(revision) && // an undo raises no generation
    app.status.revision === definition.status.revision &&
    !completedRevisions.includes(app.status.revision)
  );
}

export class Disks {
  readonly #world: World;
  /** By a disk's key, the layouts and numbers of replicas that its tenant has asked for and not yet got. */
  readonly #asked = new Map<string, unknown[]>();
  /** By the uid of a disk that was as rendered at the last rest. */
  readonly #settled = new Map<string | undefined, Settled>();
  /** By a disk's key, since the last rest: whether an edit has come while an earlier one was under way. Absent without edits. */
  readonly #isHasty = new Map<string, boolean>();
  /** By a claim's uid. */
  readonly #createdMs = new Map<string | undefined, number>();

  constructor(world: World) {
    this.#world = world;
    world.onChange((before, after) => {
      if (before === undefined && after?.kind === "PersistentVolumeClaim")
        this.#createdMs.set(after.metadata.uid, Date.now());
      if (after === undefined || !isDisk(after)) return;
      if (before !== undefined) this.#judge(before, after);
      else for (const value of [after.spec.replicas, layoutOf(after)]) this.#spend(after, value);
    });
  }

  /** Hears of each spec that a tenant writes. */
  noteEdit(disk: string, before: Disk, after: Disk, app: Live | undefined): void {
    this.#isHasty.set(
      disk,
      this.#isHasty.get(disk) || (this.#isHasty.has(disk) && !!app && stateOf(app) !== "True Ready"),
    );
    const asked = this.#asked.get(disk) ?? [];
    if (before.shards !== after.shards) asked.push(after.shards);
    if (before.layout !== after.layout) asked.push(after.layout ?? "plain");
    this.#asked.set(disk, asked);
  }

  /** Whether the tenant has asked for a value. One edit answers for one change. */
  #spend(disk: Live, value: unknown): boolean {
    const asked = this.#asked.get(keyOf(disk.metadata)) ?? [];
    return asked.includes(value) && asked.splice(asked.indexOf(value), 1).length > 0;
  }

  #judge(before: Live, after: Live): void {
    const { namespace, name } = after.metadata;
    const hasData = (ordinal: number) => {
      const claim = this.#world.find("PersistentVolumeClaim", { namespace, name: `data-${name}-${ordinal}` });
      const uid = claim?.metadata.uid;
      return this.#world.restored.has(uid) || (this.#createdMs.get(uid) ?? Infinity) < Date.now() - decidingMs;
    };
    const [had, has] = [mountsOf(before), mountsOf(after)];
    const [from, to] = [before.spec.replicas, after.spec.replicas];
    // reference/data.md: "Only a tenant's own edit or deletion removes data"
    if (!isAlike(had, has)) {
      this.#world.log(`${nameOf(after)} mounts ${JSON.stringify(has)}`);
      const isAsked = this.#spend(after, layoutOf(after));
      const loss = !isAsked && hasData(0) && findLostPath(before, after);
      if (loss) this.#world.fail(pathRule, `in ${nameOf(after)}, ${loss}`);
    }
    if (from === to) return;
    const fact = `${nameOf(after)} goes from ${from} to ${to} replicas`;
    if (!this.#spend(after, to) && losesReplicas(before, after) && hasData(to)) this.#world.fail(replicaRule, fact);
    else this.#world.log(fact);
  }

  /** At rest, a disk may differ from its render only to keep data from code, and then its instance says so. */
  checkAtRest(app: Live, children: readonly Live[]): { readonly isRefused: boolean } {
    const world = this.#world;
    const { namespace, name = "" } = app.metadata;
    const vault = children.find(({ kind }) => kind === "Vault");
    const wanted = ((vault ? childrenOfVault(name, vault.spec) : children) as Live[]).find(isDisk);
    const live = world.find("StatefulSet", { namespace, name: diskNameOf(name) });
    if (wanted === undefined || live === undefined) return { isRefused: false };
    const isRefused = findLostPath(live, wanted) !== undefined;
    const differs = isRefused || losesReplicas(live, wanted);
    const { uid } = live.metadata;
    const holder = (vault && world.nestedIn(app)) ?? app;
    const subject = `${nameOf(holder)} (${stateOf(holder)}: ${messageOf(holder)})`;
    const [last, move] = [this.#settled.get(uid), world.moves.of(app)];
    // reference/data.md: "Something else that `render` reads has changed along with the edit, or may have changed during a `need` or while no controller ran."
    const isSilent = world.moves.configOf(app.status.revision).release === silentRelease;
    const mayHaveRead = isSilent && !isRefused && world.controller.startedMs > (last?.atMs ?? 0);
    // reference/data.md: "An edit is still on its way to the child when a revision comes."
    // known-faults.md: "If an edit comes while the previous one is still on its way to a child, the data that they remove stays"
    const isDoubtful = mayHaveRead || this.#isHasty.get(keyOf(live.metadata));
    this.#isHasty.delete(keyOf(live.metadata));
    if (differs && last && last.move === move && !isDoubtful) world.fail(editRule, subject);
    // reference/data.md: "the revision is rejected before any instance has it"
    if (differs && last && isForeseeable(world, app, last)) world.fail(checkRule, subject);
    // reference/data.md: "the rest of the change is made, but the child or the replicas stay, and the instance's message says so"
    // An instance that is not ready has its notes only among its findings.
    const notes = stateOf(holder).startsWith("True")
      ? []
      : (holder?.status?.reconciled?.findings?.items ?? []).map(({ message }: Live) => message);
    if (differs && ![messageOf(holder), ...notes].join().includes(`-${live.metadata.name}-`))
      world.fail("an instance names the claims that it keeps", subject);
    if (!differs) this.#settled.set(uid, { atMs: Date.now(), app, move, definition: world.definition });
    else this.#settled.delete(uid);
    if (!isRefused) this.#asked.delete(keyOf(live.metadata));
    return { isRefused };
  }

  // reference/data.md: "If an undo would unmount an instance's claim, that instance keeps the withdrawn revision."
  declinesUndo(app: Live): boolean {
    const world = this.#world;
    const { namespace, name = "" } = app.metadata;
    const live = world.find("StatefulSet", { namespace, name: diskNameOf(name) });
    const stable = world.moves.configOf(world.definition.status.completedRevisions.at(-1));
    const wanted = diskOf(world.specs.get(keyOf(app.metadata)) ?? {}, stable.disk);
    return !!live && !!wanted && findLostPath(live, childrenOfVault(name, wanted)[0] as Live) !== undefined;
  }
}
