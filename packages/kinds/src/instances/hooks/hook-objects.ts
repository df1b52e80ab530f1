/** Writes, judges and deletes the objects of one parent's hooks. */

import type { Target } from "@slipway/deploy";
import {
  deleteObject,
  hookRules,
  isKept,
  namesTask,
  objectionToTask,
  otherParentOf,
  withRemedy,
} from "@slipway/deploy/engine";
import {
  formatGroupKind,
  formatReference,
  type JsonPatchOperation,
  type KubernetesObject,
  type ObjectKey,
  objectsAt,
  type PropagationPolicy,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import {
  hasStatusCode,
  isCompleteJob,
  isControlledByOther,
  isHook,
  isJob,
  keyOf,
  runsToEnd,
} from "@slipway/objects/facts";
import { adoptionPatch } from "../../record/adoption-marks.ts";
import { formatHookRun, hookRunAnnotation, hookRunOf, isOfVerification } from "../../record/hook-run.ts";
import { isForeignTo, isManagedBy } from "../../record/owners.ts";
import { ChildReadiness } from "../apply/child-readiness.ts";
import { createOnlyClient } from "../cluster/create-only.ts";
import { orphanSparingClient } from "../cluster/spare-orphans.ts";
import { findDataToKeep } from "../consequences/find-data.ts";
import { noteWrittenObject, type PassContext } from "../context.ts";
import { readinessRulesOf } from "../render/ready-when.ts";
import type { ChildWait } from "../timing.ts";
import { waitForPredecessor } from "../workloads/running-jobs.ts";
import { hookHasResult, type RunnableHook } from "./hook-ids.ts";
import { isUsedByPods } from "./hook-needs.ts";
import { withPausedTimeToLive } from "./time-to-live.ts";

export class HookObjects {
  readonly #context: PassContext;
  readonly #live: Map<ObjectKey, KubernetesObject>;

  constructor(context: PassContext) {
    const { cached, parent } = context;
    this.#context = context;
    this.#live = new Map(cached.filter((each) => isManagedBy(parent, each)).map((each) => [keyOf(each), each]));
  }

  /** The objects that were created as hooks of this parent, and are not being deleted. */
  get started(): readonly KubernetesObject[] {
    const { object } = this.#context.parent;
    return [...this.#live.values()].filter((each) => hookRunOf(each, object) && !each.metadata.deletionTimestamp);
  }

  at(key: ObjectKey): KubernetesObject | undefined {
    return this.#live.get(key);
  }

  /** Reads what has a hook's name from the cluster, because the cache may lag behind and lacks others' objects. */
  async refresh({ key, ref }: Pick<Target, "key" | "ref">): Promise<void> {
    const live = await this.#context.client.get(ref, { signal: this.#context.signal });
    if (live === undefined) this.#live.delete(key);
    else this.#live.set(key, live);
  }

  /** What a started hook waits for, or why it has failed. Returns `undefined` if it has succeeded. */
  async judge({ target, event }: RunnableHook, live: KubernetesObject): Promise<ChildWait | undefined> {
    if (!hookHasResult(target)) return undefined;
    const readinessRules = new Map([...(readinessRulesOf(this.#context.revision.code) ?? []), ...hookRules]);
    const hasRule =
      this.#context.rendered.ruleOf?.(live) !== undefined || readinessRules.has(formatGroupKind(target.ref));
    const needsReport = event === "pre-delete" || event === "action";
    // A child without a status counts as ready after a while. For a backup, that guess would report what nobody has made.
    if (needsReport && !runsToEnd(target.ref) && !hasRule && live.status === undefined) {
      const fact = "no operator has reported on it. If none will, the kind's author can say so with readyWhen";
      return { message: `${formatReference(target.ref)}: ${fact}`, hasFailed: false, live };
    }
    const objection = !hasRule && (needsReport || namesTask(live.kind)) && objectionToTask(live, event === "action");
    if (objection) {
      const fact = withRemedy(objection, "the kind's author can say so with readiness");
      return { message: `${formatReference(target.ref)}: ${fact}`, hasFailed: objection.state === "failed", live };
    }
    const readiness = new ChildReadiness({ ...this.#context, recorded: new Map() }, readinessRules);
    readiness.judge({ action: "create", target }, live, { ref: target.ref, uid: "" });
    const wait = await readiness.findWait([target], []);
    // A Job that its author has suspended counts as a ready child, but it has not run.
    if (wait !== undefined || !isJob(target.ref) || isCompleteJob(live)) return wait;
    return { message: `${formatReference(target.ref)}: it has not completed`, hasFailed: false, live };
  }

  /** The wait for a Job or Pod that is still at work. Killing a migration halfway may lose data, and so may a second one beside it. */
  async findRunning({ key }: Target): Promise<ChildWait | undefined> {
    for (const live of new Set([...this.started, this.#live.get(key)])) {
      const wait = live && !isOfVerification(live) && (await waitForPredecessor(live, this.#context));
      if (wait) return wait;
    }
    return undefined;
  }

  /**
   * Whether somebody else's object has a hook's name.
   * @param inherits whether a hook that Helm or a set has left counts as the parent's
   */
  isForeign({ key }: Target, inherits: boolean): boolean {
    const [live, { parent }] = [this.#live.get(key), this.#context];
    if (live === undefined || !isForeignTo(parent, live)) return false;
    if (isControlledByOther(live, parent.object)) return true;
    return !inherits || !isHook(live) || otherParentOf(live, parent.fieldManager) !== undefined;
  }

  /** Takes over the object that a former owner has left for a hook, so that it goes with the parent. Its content stays. */
  async inherit(target: Target): Promise<void> {
    if (this.#live.has(target.key)) return;
    await this.refresh(target);
    const [live, { parent }] = [this.#live.get(target.key), this.#context];
    if (live === undefined || isManagedBy(parent, live) || this.isForeign(target, true)) return;
    if ((await findDataToKeep(live, this.#context)) !== undefined) return;
    const owners = isKept(live) ? [] : (target.body.metadata.ownerReferences ?? []);
    const value = [
      ...objectsAt(live, "metadata", "ownerReferences").filter(({ controller }) => !controller),
      ...owners,
    ];
    await this.patch(live, [...adoptionPatch(live, parent), { op: "add", path: "/metadata/ownerReferences", value }]);
  }

  /** Creates a hook's object, in place of an earlier one. Returns a wait while that is in the way. */
  async start(hook: RunnableHook): Promise<ChildWait | undefined> {
    const { key, ref, body } = hook.target;
    const { parent, kind, client, signal } = this.#context;
    const old = this.#live.get(key);
    // Only a new Job or Pod runs again, whatever its policies say.
    if (
      old &&
      (runsToEnd(ref) || (hook.deletePolicies.includes("before-hook-creation") && !(await this.#staysInPlace(hook))))
    )
      await (hookRunOf(old, parent.object)?.id === hook.id ? this.#deleteUnchanged(old) : this.delete(old));
    const left = this.#live.get(key);
    if (left?.metadata.deletionTimestamp !== undefined) {
      return { message: `${formatReference(ref)}: the old one is being deleted`, hasFailed: false };
    }
    if (
      left !== undefined &&
      (hook.event.endsWith("-delete") || hook.event === "action") &&
      hookHasResult(hook.target)
    ) {
      const fact =
        "is kept from an earlier run, whose result does not count. The kind has to give each run its own name";
      return { message: `${formatReference(ref)} ${fact}`, hasFailed: true };
    }
    const annotations = { ...body.metadata.annotations, [hookRunAnnotation]: formatHookRun(hook, parent) };
    const metadata = { ...body.metadata, annotations, ...(left && { uid: left.metadata.uid }) };
    const writer =
      left === undefined ? createOnlyClient(client, true) : orphanSparingClient(client, left, parent.object, kind);
    const how = { fieldManager: parent.fieldManager, force: true, signal };
    this.#wrote(await writer.apply(withPausedTimeToLive({ ...body, metadata }), how));
    return undefined;
  }

  /** Whether a hook's object is updated and not replaced: pods use it, and none of its immutable fields changes. */
  async #staysInPlace({ target: { key, body } }: RunnableHook): Promise<boolean> {
    const { parent, client, signal } = this.#context;
    if (!isUsedByPods(key, [...this.#live.values()])) return false;
    const how = { fieldManager: parent.fieldManager, force: true, dryRun: true, signal };
    const isInvalid = (request: Promise<unknown>): Promise<boolean> =>
      request.then(
        () => false,
        (error: unknown) => hasStatusCode(error, 422),
      );
    return !(await isInvalid(client.apply(body, how))) || isInvalid(client.create(body, { dryRun: true, signal }));
  }

  /** Whether an object holds data or is marked to be kept. A Job or Pod never counts. */
  async isLasting(live: KubernetesObject): Promise<boolean> {
    return !runsToEnd(refOf(live)) && (isKept(live) || (await findDataToKeep(live, this.#context)) !== undefined);
  }

  /** Deletes a hook's object, unless it is lasting. */
  async delete(live: KubernetesObject, policy: PropagationPolicy = "Background"): Promise<void> {
    const [ref, { signal }] = [refOf(live), this.#context];
    if (live.metadata.deletionTimestamp !== undefined) return;
    if (await this.isLasting(live)) return;
    await deleteObject(this.#context.client, ref, live.metadata.uid, policy, signal);
    await this.refresh({ key: keyOf(live), ref });
  }

  /** Deletes an earlier attempt, or rejects with a conflict: it may have begun or succeeded since it was judged. */
  async #deleteUnchanged(live: KubernetesObject): Promise<void> {
    const [ref, { uid, resourceVersion, deletionTimestamp }] = [refOf(live), live.metadata];
    const { client, signal } = this.#context;
    if (deletionTimestamp !== undefined || (await this.isLasting(live))) return;
    await client
      .delete(ref, { preconditions: { uid, resourceVersion }, propagationPolicy: "Background", signal })
      .catch((error: unknown) => hasStatusCode(error, 404) || Promise.reject(error));
    await this.refresh({ key: keyOf(live), ref });
  }

  async patch(live: KubernetesObject, operations: readonly JsonPatchOperation[] | undefined): Promise<void> {
    if (operations === undefined) return;
    const { parent, client, signal } = this.#context;
    try {
      this.#wrote(await client.patch(refOf(live), operations, { fieldManager: parent.fieldManager, signal }));
    } catch (error) {
      // A hook does not fail because admission insists on another time to live or owner.
      if (!hasStatusCode(error, 400, 403, 404, 422)) throw error;
    }
  }

  #wrote(live: KubernetesObject): void {
    this.#live.set(keyOf(live), live);
    noteWrittenObject(live, this.#context);
  }
}
