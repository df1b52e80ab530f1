import { type StoredFinding, storedFindingsOf } from "@slipway/deploy/engine";
import { type Compiled, conditionOf, isJsonObject, type KubernetesObject, textAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { definitionStatusOf, withdrawnRevisionsOf } from "../definition/definition-status.ts";
import { type KindDefinition, kindDefinitionKind, progressDeadlineSecondsOf } from "../definition/kind-definition.ts";
import { countInstances, listSome } from "../definition/names.ts";
import { returnProgressOf } from "../release/decide/return.ts";
import { isInstancePaused, type RolloutInstance, rolloutInstanceOf } from "../release/stored/instance.ts";
import { kindsLinkedWith, nameOfDefinition } from "../release/stored/links.ts";
import type { RevisionHistory } from "../release/stored/revisions.ts";
import { type WaitOptions, whileControllerRuns } from "./await-controller.ts";
import { instanceKindOf, isKindDefinition, listInstances } from "./definitions.ts";
import { readMembers, unlessUnreadable } from "./read-linked.ts";
import { instanceKeyOf, watchUntil } from "./watch-until.ts";

/**
 * Lets a rollback wait for the instances that return. A rollout does not wait for instances that a completed revision
 * has broken, but those are what a rollback is for. Call this before the rollback, and the function that it returns
 * afterwards.
 */
export async function prepareReturn(
  compiled: readonly Compiled[],
  options: Omit<WaitOptions, "timeoutMs">,
): Promise<(timeoutMs: number, onFailure: (kind: string, failure: string) => void) => Promise<void>> {
  const { client, signal } = options;
  const objects = compiled.map(({ value }) => value.toJSON()).filter(isJsonObject);
  const kinds: { definition: KindDefinition; left: string; before: readonly KubernetesObject[] }[] = [];
  for (const definition of objects.filter(isKindDefinition)) {
    const present = await client.get(refOf(definition), { signal });
    const left = textAt(present, "status", "revision");
    if (left === "") continue;
    kinds.push({ definition, left, before: await listInstances(present as KindDefinition, options) });
  }
  return async (timeoutMs, onFailure) => {
    for (const { definition, left, before } of kinds) {
      const present = ((await client.get(refOf(definition), { signal })) ?? definition) as KindDefinition;
      const { revision: stable = "", rollout } = definitionStatusOf(present);
      if (stable === left) continue;
      const now = new Map(
        (await listInstances(present, options)).map((each) => [instanceKeyOf(each), revisionNameOf(each)]),
      );
      const moved = before.filter(
        (each) =>
          revisionNameOf(each) === left || (revisionNameOf(each) !== stable && now.get(instanceKeyOf(each)) === stable),
      );
      // At a gate, the run has said who is still to come. A withdrawn revision is left without one.
      const staying =
        rollout?.gate === undefined || withdrawnRevisionsOf(present).includes(left)
          ? await announceStaying(present, left, options)
          : new Set([...now].flatMap(([key, revision]) => (revision === stable ? [] : key)));
      const failure = await followReturn(
        definition,
        { stable, withdrawn: [left] },
        moved,
        { ...options, timeoutMs },
        staying,
      );
      if (failure !== undefined) onFailure(definition.spec.kind, failure);
    }
  };
}

/** Returns the keys of the instances that keep the revision `left`, because the rollout leaves them or their trees out. */
async function announceStaying(
  definition: KindDefinition,
  left: string,
  { client, signal, onProgress }: Omit<WaitOptions, "timeoutMs">,
): Promise<ReadonlySet<string>> {
  if (withdrawnRevisionsOf(definition).includes(left)) return new Set(); // even a held instance leaves such a revision
  const all = await client.list(kindDefinitionKind, { signal }).catch(unlessUnreadable);
  const linked = kindsLinkedWith(definition, (all?.items ?? []) as readonly KindDefinition[]);
  const staying = (await readMembers(linked, client, signal)).filter(
    ({ kind, instance, leftOut }) =>
      kind.name === nameOfDefinition(definition) && instance.revision === left && leftOut !== undefined,
  );
  for (const why of ["held", "paused", "skipped"]) {
    const keys = staying.flatMap(({ instance, leftOut }) => (leftOut === why ? instance.key : []));
    if (keys.length > 0) onProgress(describeStay(definition, keys, why));
  }
  return new Set(staying.map(({ instance }) => instance.key));
}

function describeStay({ spec }: KindDefinition, keys: readonly string[], why: string): string {
  return `${spec.kind}: ${listSome(keys, ", ", 5)} will return only when no longer ${why}`;
}

/**
 * Waits until no instance runs a withdrawn revision and those that did are ready. Returns why not, if they are not.
 *
 * @param staying the keys of the instances that are not awaited
 */
export async function followReturn(
  definition: KindDefinition,
  history: RevisionHistory,
  moved: readonly KubernetesObject[],
  options: WaitOptions,
  staying: ReadonlySet<string> = new Set(),
): Promise<string | undefined> {
  const { client, onProgress } = options;
  const isAwaited = (instance: KubernetesObject): boolean => !staying.has(instanceKeyOf(instance));
  const paused = moved.filter(isAwaited).filter(isInstancePaused).map(instanceKeyOf);
  if (paused.length > 0) onProgress(describeStay(definition, paused, "paused"));
  let returning: ReadonlySet<string> = new Set(
    moved.filter((each) => isAwaited(each) && !isInstancePaused(each)).map(instanceKeyOf),
  );
  let pending: readonly KubernetesObject[] = [];
  let left: readonly KubernetesObject[] = [];
  let kept: readonly StoredFinding[] = [];
  const decide = (instances: ReadonlyMap<string, KubernetesObject>): true | undefined => {
    const all = [...instances.values()].filter(isAwaited);
    left = all.filter(isLeft);
    kept = all.flatMap((each) =>
      storedFindingsOf(each).filter(({ reason }) => reason === "ReplicasKept" && returning.has(instanceKeyOf(each))),
    );
    const progress = returnProgressOf(history, all.filter((each) => !isLeft(each)).map(rolloutInstanceOf), returning);
    returning = progress.returning;
    pending = progress.pending.flatMap((key) => instances.get(key) ?? []);
    return progress.hasEnded || undefined;
  };
  const kind = await instanceKindOf(definition, client, options.signal);
  // A tree that an earlier undo has left is judged again, because this command may have removed the cause.
  if (moved.some(wouldStall))
    await whileControllerRuns({ ...options, timeoutMs: Math.min(options.timeoutMs, rejudgeMs) }, (signal) =>
      watchUntil(client, kind, { signal }, (all) => ![...all.values()].some(wouldStall) || undefined),
    );
  const hasEnded = await whileControllerRuns(options, (signal) => watchUntil(client, kind, { signal }, decide));
  for (const { message } of kept.slice(0, 5)) onProgress(`${definition.spec.kind}: ${message}`);
  if (kept.length > 5) onProgress(`${definition.spec.kind}: ${kept.length - 5} more StatefulSets keep their replicas`);
  const stays = listSome(
    left.map((each) => `${instanceKeyOf(each)}: ${whyLeft(each)}`),
    "; ",
    5,
  );
  if (hasEnded && pending.length === 0) {
    const returned = returning.size - left.filter((each) => returning.has(instanceKeyOf(each))).length;
    onProgress(`${definition.spec.kind}: ${countInstances(returned)} returned`);
    return stays || undefined;
  }
  const causes = pending.map((each) => `${instanceKeyOf(each)} (${textAt(conditionOf(each, "Ready"), "message")})`);
  return `${hasEnded ? "not ready with the earlier code either" : "timed out waiting for"}: ${listSome(causes, ", ", 5)}${stays && `; ${stays}`}`;
}

/** Waits for the outermost ancestors of instances that have returned, unless their trees were down before. Returns which stay down. */
export async function followAncestors(
  definition: KindDefinition,
  linked: readonly KindDefinition[],
  moved: readonly KubernetesObject[],
  options: WaitOptions,
): Promise<string | undefined> {
  const { client } = options;
  const keys = moved
    .map(rolloutInstanceOf)
    .flatMap(({ key, change }) => (change?.tree?.root && change.tree.was !== "Down" ? key : []));
  if (keys.length === 0) return undefined;
  const roots = (await readMembers(linked, client, options.signal))
    .filter(({ kind, instance }) => kind.name === nameOfDefinition(definition) && keys.includes(instance.key))
    .flatMap(({ ancestors }) => ancestors.slice(-1));
  for (const outer of new Set(roots.map((root) => root.kind.definition))) {
    const awaited = roots.flatMap((root) => (root.kind.definition === outer ? root.instance.key : []));
    let down: readonly RolloutInstance[] = [];
    const decide = (instances: ReadonlyMap<string, KubernetesObject>): true | undefined => {
      down = [...new Set(awaited)]
        .flatMap((key) => instances.get(key) ?? [])
        .map(rolloutInstanceOf)
        .filter(({ isActive, isReady }) => isActive && !isReady);
      return down.length === 0 || undefined;
    };
    const kind = await instanceKindOf(outer, client, options.signal);
    const timeoutMs = Math.min(
      options.timeoutMs,
      progressDeadlineSecondsOf(outer.spec.rollout ?? {}) * 1000 + recoveryMs,
    );
    if (await whileControllerRuns({ ...options, timeoutMs }, (signal) => watchUntil(client, kind, { signal }, decide)))
      continue;
    const causes = down.map(({ key, trouble }) => `${outer.spec.kind} ${key} (${trouble?.message})`);
    return `its instances have returned, but what nests them is not ready: ${listSome(causes, ", ", 5)}`;
  }
  return undefined;
}

/** The time that an ancestor gets on top of its own deadline, in milliseconds. */
const recoveryMs = 10_000;

/** The time that the controller gets to revise its verdict on a tree, in milliseconds. */
const rejudgeMs = 20_000;

function wouldStall(instance: KubernetesObject): boolean {
  return storedFindingsOf(instance).some(({ reason }) => reason === "UndoWouldStall");
}

function whyLeft(instance: KubernetesObject): string | undefined {
  return storedFindingsOf(instance).find(({ reason }) => reason === "UndoDeclined" || reason === "UndoWouldStall")
    ?.message;
}

function isLeft(instance: KubernetesObject): boolean {
  return whyLeft(instance) !== undefined;
}

export function revisionNameOf(object: KubernetesObject): string {
  return textAt(object, "status", "revision");
}
