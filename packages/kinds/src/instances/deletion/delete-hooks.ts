/** Runs an instance's `pre-delete` and `post-delete` hooks around the deletion of its children. */

import {
  ApiStatusError,
  conditionOf,
  isSecret,
  type KubernetesObject,
  objectAt,
  SlipwayError,
  textAt,
} from "@slipway/objects";
import { keyOf } from "@slipway/objects/facts";
import type { SecretValues } from "@slipway/objects/secrets";
import { formatKey } from "../../definition/names.ts";
import type { Revision } from "../../definition/revision.ts";
import type { Finding } from "../../record/findings.ts";
import { isRetriedSilently, transientFaultOf } from "../cluster/faults.ts";
import type { InstanceWriter } from "../cluster/instance-writer.ts";
import { writeStatus } from "../conditions.ts";
import { createPassContext, type PassContext } from "../context.ts";
import type { DueHook } from "../hooks/hook-ids.ts";
import { HookRunner } from "../hooks/hook-runner.ts";
import { findingOfHook, hookRequestCommand, InstanceHooks } from "../hooks/instance-hooks.ts";
import { type DeleteHooks, planDeleteHooks } from "../hooks/plan-hooks.ts";
import type { InstancePass } from "../instance-pass.ts";
import { jobSlotForHooks } from "../job-slot.ts";
import { renderInstance } from "../render/render-instance.ts";
import { dropFormerSecret, findFormerSecret, inheritSecret } from "../restore/former-secret.ts";
import { saveGeneratedSecret } from "../secrets/generated-secret.ts";
import { diagnoseAfterMs } from "../timing.ts";
import { isStuckJob } from "../workloads/running-jobs.ts";
import { deleteChildren } from "./delete-children.ts";
import { type DeletionMode, missingChildren } from "./deletion-mode.ts";
import { observedChildrenAmong, saveLastSeenChildren, withLastSeenChildren } from "./last-seen.ts";
import { warnOfDeletion } from "./warn-of-deletion.ts";

/** How far a deletion has got: `done` if nothing is owed any more, `again` if a write causes another pass, or else what it waits for. */
export type DeletionProgress = "done" | "again" | readonly Finding[];

interface RenderedHooks extends DeleteHooks {
  readonly context: PassContext;
  /** The instance's objects that still exist. The context also has the children that were last seen. */
  readonly objects: readonly KubernetesObject[];
}

/** What `pre-install` hooks usually consist of. */
const preparingKinds = new Set(["ConfigMap", "Job", "Pod", "Role", "RoleBinding", "Secret", "ServiceAccount"]);

const childrenGone = "its children are gone already";

export class DeletionHooks {
  readonly #pass: InstancePass;
  readonly #writer: InstanceWriter;
  readonly #secrets: SecretValues;
  readonly #store: InstanceHooks;

  constructor(pass: InstancePass, writer: InstanceWriter, secrets: SecretValues) {
    this.#pass = pass;
    this.#writer = writer;
    this.#secrets = secrets;
    this.#store = new InstanceHooks(writer, secrets, pass.kind);
  }

  get #owed(): readonly string[] {
    const { onDelete = [], deletion } = this.#store.record;
    return onDelete.filter((event) => deletion === undefined || (deletion !== "done" && event === "post-delete"));
  }

  get #isOnStable(): boolean {
    return this.#pass.stable?.name === textAt(this.#pass.instance, "status", "revision");
  }

  get areOwed(): boolean {
    return this.#owed.length > 0;
  }

  /** Clears a `skip` or `retry` from before the status showed the deletion. It was meant for another hook, and must not skip a backup. */
  async dropsOldRequest(): Promise<boolean> {
    const { instance } = this.#pass;
    const isReported = conditionOf(instance, "Ready")?.observedGeneration === instance.metadata.generation;
    if (isReported || this.#store.request === undefined) return false;
    await this.#store.save();
    return true;
  }

  /**
   * Takes the delete hooks a step forward.
   * @throws if the kind lacks a right. The caller decides when that is for good.
   */
  async advance(mode: DeletionMode, objects: readonly KubernetesObject[]): Promise<DeletionProgress> {
    if (!this.areOwed) return "done";
    const { instance, revision, stable, kind } = this.#pass;
    if (await isInTerminatingNamespace(this.#pass))
      return this.skip("its namespace is being deleted", kind.state.definition);
    if (mode === "collected" && this.#store.record.deletion === undefined) {
      if (this.#owed.includes("pre-delete")) await this.#warn(["pre-delete"], childrenGone);
      await this.#store.save({ deletion: "foreground" });
      if (!this.areOwed) return "done";
    }
    const hooks = (await this.#moveSecret()) ?? (await this.#render(objects, this.#isOnStable ? stable : revision));
    if (typeof hooks === "string") {
      if (this.#store.record.deletion === "foreground") return this.skip(childrenGone);
      if (this.#store.request === "skip") return this.skip("a user has asked for that");
      if (await this.#takeStable(objects)) return "again";
      const facts = { events: this.#owed.join(" and "), message: hooks.replace(/\.$/, "") };
      return [{ reason: "DeleteHooksNotRendered", ...facts, skip: hookRequestCommand("skip", instance) }];
    }
    await saveGeneratedSecret(this.#pass.parent, hooks.context.rendered.secret, hooks.context.rendered.generated, kind);
    return this.#store.record.deletion === undefined ? this.#before(hooks) : this.#after(hooks);
  }

  /** Moves the generated Secret of a copy that was always paused from its former name. Returns why that fails, if it does. */
  async #moveSecret(): Promise<string | undefined> {
    const { parent, kind } = this.#pass;
    const former = findFormerSecret(parent, kind);
    if (former === undefined) return undefined;
    try {
      await saveGeneratedSecret(parent, await inheritSecret(parent, kind), {}, kind);
      await dropFormerSecret(parent, former, kind);
      return undefined;
    } catch (error) {
      if (
        !ApiStatusError.isApiStatusError(error) ||
        isRetriedSilently(error) ||
        transientFaultOf(error) === "authorization"
      )
        throw error;
      return error.message;
    }
  }

  /** Moves the instance to the stable revision, if that has the owed hooks. It may fix them, and no rollout reaches a deleted instance. */
  async #takeStable(objects: readonly KubernetesObject[]): Promise<boolean> {
    const { instance, stable, kind } = this.#pass;
    if (this.#isOnStable) return false;
    const hooks = await this.#render(objects, stable);
    if (typeof hooks === "string" || hooks[this.#owed[0] === "pre-delete" ? "pre" : "post"].length === 0) return false;
    const { client, signal } = kind.options;
    const status = { ...objectAt(instance, "status"), revision: hooks.context.revision.name };
    const written = await writeStatus(instance, status, client, { signal, guard: "uid" });
    if (written !== undefined) kind.instances.wrote(written);
    return true;
  }

  /** Records that no hook is owed any more. */
  async end(): Promise<"done"> {
    await this.#store.save({ deletion: "done" });
    return "done";
  }

  /** Gives up the hooks that are still owed. @param about takes the Event if the instance's namespace cannot */
  async skip(why: string, about?: KubernetesObject): Promise<"done"> {
    await this.#warn(this.#owed, why, about);
    return this.end();
  }

  async #before(hooks: RenderedHooks): Promise<DeletionProgress> {
    const { phase, released } = this.#store.record;
    // An install that never got past its `pre-install` hooks has nothing to back up, and a hook would hang for the same reason.
    const isEmpty =
      phase.is === "installing" && !released && hooks.objects.every(({ kind }) => preparingKinds.has(kind));
    if (isEmpty && hooks.pre.length > 0) await this.#warn(["pre-delete"], "it was never installed");
    const step = isEmpty ? "done" : await this.#run(hooks.pre, hooks);
    if (step !== "done") return step;
    if (hooks.post.length === 0) return this.end();
    if (await saveLastSeenChildren(hooks.context)) return "again";
    await this.#store.save({ deletion: "children", onDelete: ["post-delete"] });
    return "again";
  }

  async #after(hooks: RenderedHooks): Promise<DeletionProgress> {
    const { post, named, context, objects } = hooks;
    const present = new Set(objects.map(keyOf));
    if (this.#store.record.deletion === "foreground" && [...named].some((key) => !present.has(key))) {
      return this.skip(childrenGone);
    }
    if (post.length === 0) return this.skip("render no longer makes them");
    const observed = observedChildrenAmong(objects, context.rendered.reads).filter(isSecret).map(keyOf);
    const spared = new Set([...named, ...observed, ...post.map(({ target }) => target.key)]);
    const unneeded = objects.filter((each) => !spared.has(keyOf(each)));
    const going = await deleteChildren(unneeded, this.#pass);
    const step = going.length > 0 ? going : await this.#run(post, hooks);
    return step === "done" ? this.end() : step;
  }

  async #run(hooks: readonly DueHook[], { context, objects }: RenderedHooks): Promise<DeletionProgress> {
    const { instance } = this.#pass;
    const runner = new HookRunner(this.#store, jobSlotForHooks(context), context);
    const [next] = runner.pending(hooks);
    const wait = await runner.advance(hooks, () => true);
    await runner.tidy(hooks);
    await this.#store.save();
    if (next && this.#store.request === "skip") await this.#warn([next.event], "a user has asked for that");
    if (typeof wait === "string") return wait === "done" ? wait : "again";
    const { error } = wait.refusal ?? {};
    if (transientFaultOf(error) === "authorization") throw error;
    if (isNamespaceTerminating(error)) return this.skip("their namespace is being deleted");
    const { event, live, hasFailed } = wait;
    if ((hasFailed || (await isStuckJob(live, context))) && (await this.#takeStable(objects))) return "again";
    const finding = findingOfHook(wait, instance);
    const missing = event === "pre-delete" ? missingChildren(instance, objects) : [];
    return [
      finding.reason === "HookRunning" ? { ...finding, reason: "DeleteHookRunning" } : finding,
      ...missing.map((child): Finding => ({ reason: "ChildGone", child })),
      { reason: "HookSkippable", skip: hookRequestCommand("skip", instance) },
    ];
  }

  /** Renders the delete hooks with a revision, or returns a text that says why that fails. */
  async #render(objects: readonly KubernetesObject[], revision: Revision | undefined): Promise<RenderedHooks | string> {
    const { parent, memory, kind } = this.#pass;
    if (revision === undefined) return "its revision is not stored";
    const request = { parent, revision, secrets: this.#secrets, cached: withLastSeenChildren(objects, parent) };
    const rendered = await renderInstance(request, kind);
    if ("state" in rendered) return rendered.message;
    const lacking = rendered.needs ?? rendered.missingKind;
    if (lacking !== undefined) return lacking;
    const [reader, writer] = [this.#pass.reader(), this.#writer];
    const passOptions = { reader, writer, deleted: memory.deletedJobs, waitedMs: diagnoseAfterMs };
    const context = createPassContext(request, rendered, kind, passOptions);
    try {
      return { ...planDeleteHooks(context), context, objects };
    } catch (error) {
      if (!SlipwayError.isSlipwayError(error)) throw error;
      return error.message;
    }
  }

  async #warn(events: readonly string[], why: string, about = this.#pass.instance): Promise<void> {
    if (events.length === 0) return;
    await this.#store.confirm();
    const { kind, metadata } = this.#pass.instance;
    const message = `Skipped ${events.join(" and ")} hooks of ${kind} ${formatKey(metadata)}, because ${why}`;
    await warnOfDeletion("HookSkipped", message, this.#pass, about);
  }
}

/**
 * Whether the instance's namespace is being deleted. It asks with the dry run of an Event, for which the controller has
 * the right in every namespace.
 */
async function isInTerminatingNamespace({ instance, kind }: InstancePass): Promise<boolean> {
  const [{ namespace }, { client, signal }] = [instance.metadata, kind.options];
  if (namespace === undefined) return false;
  const metadata = { namespace, generateName: "slipway-" };
  const event = { apiVersion: "v1", kind: "Event", metadata, involvedObject: { namespace } };
  return client.create(event, { dryRun: true, signal }).then(() => false, isNamespaceTerminating);
}

function isNamespaceTerminating(error: unknown): boolean {
  const causes = ApiStatusError.isApiStatusError(error) ? error.status.details?.causes : undefined;
  return causes?.some(({ reason }) => reason === "NamespaceTerminating") === true;
}
