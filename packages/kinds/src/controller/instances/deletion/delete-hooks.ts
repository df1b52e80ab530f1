/** Runs an instance's `pre-delete` and `post-delete` hooks around the deletion of its children. */

import { isNamespaceTerminating } from "@slipway/deploy/engine";
import {
  conditionOf,
  formatObjectKey,
  formatReference,
  isSecret,
  type KubernetesObject,
  type ObjectRef,
  SlipwayError,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import type { SecretValues } from "@slipway/objects/secrets";
import { controllerManager, formatKey, listSome } from "../../../definition/names.ts";
import { reconciling, stalled } from "../../../definition/outcome.ts";
import type { HookRecord } from "../../../record/hook-record.ts";
import type { Parent } from "../../../record/owners.ts";
import { passOptions } from "../apply/pass-options.ts";
import { faultOf } from "../apply/refusal.ts";
import { listObjectsOf } from "../cache/list-objects.ts";
import { describeHook, requestCommand } from "../hooks/describe-hooks.ts";
import type { DueHook } from "../hooks/due-hooks.ts";
import { HookRunner } from "../hooks/hook-runner.ts";
import { InstanceHooks } from "../hooks/instance-hooks.ts";
import type { InstancePass } from "../instance-pass.ts";
import type { InstanceWriter } from "../instance-writer.ts";
import { type Rendered, type RenderRequest, renderInstance } from "../render/render-instance.ts";
import { servedAmong } from "../running-kind.ts";
import { mayHoldData, saveSecret } from "../secrets/generated-secret.ts";
import type { Report } from "../status/instance-status.ts";
import {
  hasLostChildren,
  isCollecting,
  isInTerminatingNamespace,
  isOrphanDeletion,
  missingChildren,
} from "./deletion-mode.ts";
import { observedAmong, saveLastSeen, withLastSeen } from "./last-seen.ts";
import { type DeleteHooks, planDeleteHooks } from "./plan-delete-hooks.ts";

/** `done`: no hook is owed any more. `again`: a write causes another pass. */
type Step = "done" | "again" | Report;

/** Takes a step in deleting all children but those with these keys. Resolves to a report while some are left. */
type DeleteChildren = (spared: ReadonlySet<string>) => Promise<Report | undefined>;

interface RenderedHooks extends DeleteHooks {
  readonly runner: HookRunner;
  readonly request: RenderRequest;
  readonly rendered: Rendered;
}

/** What `pre-install` hooks usually consist of. */
const preparingKinds = new Set(["ConfigMap", "Job", "Pod", "Role", "RoleBinding", "Secret", "ServiceAccount"]);

const inForeground = "its children have not waited for them, as in a foreground deletion";

export class DeletionHooks {
  readonly #pass: InstancePass;
  readonly #parent: Parent;
  readonly #secrets: SecretValues;
  readonly #store: InstanceHooks;

  constructor(pass: InstancePass, writer: InstanceWriter, secrets: SecretValues) {
    this.#pass = pass;
    this.#parent = { ...pass.memory.marks, object: pass.instance };
    this.#secrets = secrets;
    this.#store = new InstanceHooks(writer, secrets, pass.kind);
  }

  get #record(): HookRecord {
    return this.#store.record ?? { run: 0, owed: [], done: [] };
  }

  get #owed(): readonly string[] {
    const { onDelete = [], deletion } = this.#record;
    return onDelete.filter((event) => deletion === undefined || (deletion !== "done" && event === "post-delete"));
  }

  /** @throws if the kind lacks a right. The caller decides when that is for good. */
  async advance(deleteChildren: DeleteChildren): Promise<Step> {
    if (this.#owed.length === 0) return "done";
    const { instance, kind } = this.#pass;
    const { definition, kinds } = kind.state;
    // A request from before the deletion was reported is meant for another hook, and must not cost the backup.
    if (this.#store.request && conditionOf(instance, "Ready")?.observedGeneration !== instance.metadata.generation) {
      await this.#store.save(this.#record);
      return "again";
    }
    // The cache may not show yet that the garbage collector has orphaned or deleted the children.
    const resources = servedAmong(definition.spec.creates, kinds);
    const objects = await listObjectsOf([this.#parent], resources, kind.options.childClient, kind.options.signal);
    if (await isOrphanDeletion(this.#parent, objects, kind)) return this.#reach("done");
    const isTerminating = await isInTerminatingNamespace(instance, kind);
    if (isTerminating) return this.skip("its namespace is being deleted", definition);
    const hasLost = this.#record.deletion === undefined && hasLostChildren(this.#parent, objects);
    if (hasLost || isCollecting(instance)) {
      await this.#warn(
        this.#owed.filter((event) => event === "pre-delete"),
        inForeground,
      );
      await this.#reach("foreground");
      if (this.#owed.length === 0) return "done";
    }
    // Until the garbage collector has finished, it would also delete a new Job.
    if (isCollecting(instance)) {
      return { outcome: reconciling("Deleting", "waiting for the deletion of its children"), polls: true };
    }

    const hooks = await this.#render(objects);
    if (typeof hooks === "string") {
      if (this.#record.deletion === "foreground") return this.skip(inForeground);
      if (this.#store.request === "skip") return this.skip("a user has asked for that");
      const fact = `its ${this.#owed.join(" and ")} hooks cannot be rendered: ${hooks.replace(/\.$/, "")}`;
      const remedy = `The controller keeps retrying. To skip them: ${requestCommand("skip", instance)}`;
      return { outcome: stalled("RenderFailed", `${fact}. ${remedy}`), polls: true };
    }
    return this.#record.deletion === undefined
      ? this.#before(hooks, objects)
      : this.#after(hooks, objects, deleteChildren);
  }

  /** Gives up the hooks that are still owed. @param about takes the Event if the instance's namespace cannot */
  async skip(why: string, about?: KubernetesObject): Promise<"done"> {
    await this.#warn(this.#owed, why, about);
    return this.#reach("done");
  }

  async #before(hooks: RenderedHooks, objects: readonly KubernetesObject[]): Promise<Step> {
    const { owed, released } = this.#record;
    // An install that was stuck in its preparation has nothing to back up, and a hook would hang for the same reason.
    const isEmpty = owed.includes("pre-install") && !released && objects.every(({ kind }) => preparingKinds.has(kind));
    if (isEmpty && hooks.pre.length > 0) await this.#warn(["pre-delete"], "it was never installed");
    const step = isEmpty ? "done" : await this.#run(hooks.pre, hooks.runner, missingChildren(this.#parent, objects));
    if (step !== "done") return step;
    if (hooks.post.length === 0) return this.#reach("done");
    if (await saveLastSeen(hooks.request, hooks.rendered.reads, this.#pass.kind)) return "again";
    await hooks.runner.save({ deletion: "children", onDelete: ["post-delete"] });
    return "again";
  }

  async #after(
    { post, named, runner, rendered }: RenderedHooks,
    objects: readonly KubernetesObject[],
    deleteChildren: DeleteChildren,
  ): Promise<Step> {
    const keysOf = (some: readonly KubernetesObject[]): string[] => some.map(refOf).map(formatObjectKey);
    const present = new Set(keysOf(objects));
    if (this.#record.deletion === "foreground" && [...named].some((key) => !present.has(key))) {
      return this.skip(inForeground);
    }
    if (post.length === 0) return this.skip("render no longer makes them");
    const observed = keysOf(observedAmong(objects, rendered.reads).filter(isSecret));
    const waiting = await deleteChildren(new Set([...named, ...observed, ...post.map(({ target }) => target.key)]));
    const step = waiting ?? (await this.#run(post, runner));
    return step === "done" ? this.#reach("done") : step;
  }

  async #run(hooks: readonly DueHook[], runner: HookRunner, missing: readonly ObjectRef[] = []): Promise<Step> {
    const { instance } = this.#pass;
    const [next] = runner.pending(hooks);
    const wait = await runner.advance(hooks, () => true);
    await runner.tidy(hooks);
    await runner.save();
    if (next && this.#store.request === "skip") await this.#warn([next.event], "a user has asked for that");
    if (typeof wait === "string") return wait === "done" ? wait : "again";
    const { error } = wait.refusal ?? {};
    if (faultOf(error) === "authorization") throw error;
    if (isNamespaceTerminating(error)) return this.skip("their namespace is being deleted");
    const lost =
      missing.length === 0
        ? ""
        : `. Gone, and not repaired during a deletion: ${listSome(missing.map(formatReference))}`;
    const message = `${describeHook(wait, instance)}${lost}. To skip it: ${requestCommand("skip", instance)}`;
    const outcome = wait.hasFailed ? stalled("ApplyFailed", message) : reconciling("Deleting", message);
    return { outcome, polls: true, recheckMs: wait.recheckMs };
  }

  /** Returns why the hooks cannot be rendered, if so. */
  async #render(objects: readonly KubernetesObject[]): Promise<RenderedHooks | string> {
    const { revision, memory, kind } = this.#pass;
    if (revision === undefined) return "its revision is not stored";
    const [parent, { childClient, signal }] = [this.#parent, kind.options];
    const request = { parent, revision, secrets: this.#secrets, cached: withLastSeen(objects, parent) };
    const rendered = await renderInstance(request, kind);
    if ("state" in rendered) return rendered.message;
    const lacking = rendered.needs ?? rendered.unserved;
    if (lacking !== undefined) return lacking;
    const outlives = mayHoldData(kind.state.definition.spec.creates, kind.state.kinds);
    await saveSecret(parent, rendered.secret, rendered.generated, childClient, { outlives, signal });
    const options = {
      ...passOptions(request, rendered, kind, this.#pass.reader()),
      deleted: memory.deletedJobs,
      diagnoses: true,
    };
    try {
      const runner = new HookRunner(this.#record, this.#store, childClient, options);
      return { ...planDeleteHooks(rendered.children, options), runner, request, rendered };
    } catch (error) {
      if (!SlipwayError.isSlipwayError(error)) throw error;
      return error.message;
    }
  }

  async #reach(deletion: HookRecord["deletion"]): Promise<"done"> {
    await this.#store.save({ ...this.#record, deletion });
    return "done";
  }

  async #warn(events: readonly string[], why: string, about = this.#pass.instance): Promise<void> {
    if (events.length === 0) return;
    await this.#store.confirm();
    const { instance, kind } = this.#pass;
    const name = `${instance.kind} ${formatKey(instance.metadata)}`;
    const message = `Skipped ${events.join(" and ")} hooks of ${name}, because ${why}`;
    kind.options.host.logError(name, message);
    await kind.cluster.recordEvent(about, {
      type: "Warning",
      reason: "HookSkipped",
      message,
      component: controllerManager,
    });
  }
}
