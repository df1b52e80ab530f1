import { type JsonObject, type KubernetesObject, shorten } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { type HookEvent, isHook, remedy, runsToEnd } from "@slipway/objects/facts";
import type { SecretValues } from "@slipway/objects/secrets";
import { hooksFormat } from "../../definition/format.ts";
import type { Finding } from "../../record/findings.ts";
import { emptyHookRecord, type HookRecord } from "../../record/hook-record.ts";
import { kubectlArgumentsFor } from "../../record/kubectl-arguments.ts";
import { formatStoredHooks, hookRecordAnnotation, type StoredHooks, storedHooksOf } from "../../record/stored-hooks.ts";
import { mayRenderVary } from "../../render/read-record.ts";
import type { RunningKind } from "../cache/running-kind.ts";
import { transientFaultOf } from "../cluster/faults.ts";
import { confirmInstanceCurrent, type InstanceWriter } from "../cluster/instance-writer.ts";
import { listsAllChildren } from "../render/extent.ts";
import type { InstanceRender } from "../render/render-instance.ts";
import type { ChildWait } from "../timing.ts";

/** A user's request: to `retry` or `skip` the hook that an instance waits for, or to run the skipped `install` hooks. */
const requestAnnotation = "slipway/hook";

/** Whether an instance needs a hook record. A new one does if a later render may show hooks, which then belong to its install. */
export function tracksHooks(instance: KubernetesObject, rendered: InstanceRender, { state }: RunningKind): boolean {
  const { serial, record } = storedHooksOf(instance);
  if (serial > 0 || rendered.actionMarks !== undefined) return true;
  if (rendered.children.some(({ value }) => isHook(value.toJSON() as JsonObject))) return true;
  const mayGrow = !listsAllChildren(rendered) || mayRenderVary(rendered.reads);
  return record?.input === undefined && mayGrow && state.definition.spec.format >= hooksFormat;
}

/** Keeps the hook record on the instance during one pass. */
export class InstanceHooks {
  /** What a user had asked for when the pass began. */
  readonly request: "retry" | "skip" | "install" | undefined;
  readonly #writer: InstanceWriter;
  readonly #secrets: SecretValues;
  readonly #kind: RunningKind;
  #stored: StoredHooks;

  constructor(writer: InstanceWriter, secrets: SecretValues, kind: RunningKind) {
    const asked = writer.instance.metadata.annotations?.[requestAnnotation];
    this.request = asked === "retry" || asked === "skip" || asked === "install" ? asked : undefined;
    this.#writer = writer;
    this.#secrets = secrets;
    this.#kind = kind;
    this.#stored = storedHooksOf(writer.instance);
  }

  get stored(): StoredHooks {
    return this.#stored;
  }

  get record(): HookRecord {
    return this.#stored.record ?? emptyHookRecord;
  }

  /** The record as it is stored, for its copy in the status. */
  get text(): string {
    return formatStoredHooks(this.#stored, this.#writer.instance);
  }

  /** Stores `base` with a change, and clears the user's request. */
  async save(change: Partial<HookRecord> = {}, base: HookRecord = this.record): Promise<void> {
    const { failure: failed, ...rest } = { ...base, ...change };
    const { instance } = this.#writer;
    const { serial } = this.#stored;
    const message = shorten(this.#secrets.mask(failed?.message ?? ""), 1_000).toWellFormed();
    const record = { ...rest, failure: failed && { ...failed, message } };
    const isSame = serial > 0 && formatStoredHooks({ serial, record }, instance) === this.text;
    const stored = { serial: isSame ? serial : serial + 1, record };
    await this.#writer.annotate({
      [hookRecordAnnotation]: formatStoredHooks(stored, instance),
      ...(this.request && { [requestAnnotation]: undefined }),
    });
    this.#stored = stored;
  }

  confirm(): Promise<void> {
    return confirmInstanceCurrent(this.#writer, this.#kind);
  }
}

export function hookRequestCommand(request: "retry" | "skip" | "install", instance: KubernetesObject): string {
  const names = { retry: "RetryHook", skip: "SkipHook", install: "RunInstallHooks" } as const;
  return remedy(names[request], kubectlArgumentsFor(instance));
}

/** The hook that a parent waits for. A failed one has no `live` if its delete policy has removed it. */
export interface HookWait extends ChildWait {
  readonly event: HookEvent;
  /** Why the hook's object cannot be created, if it cannot. Each pass tries again. */
  readonly refusal?: { readonly error?: unknown } | undefined;
}

export function findingOfHook(wait: HookWait, instance: KubernetesObject): Finding {
  const { event, hasFailed, live, refusal, recheckMs } = wait;
  const facts = { event, message: wait.message.replace(/\.$/, ""), child: live && refOf(live), recheckMs };
  if (!hasFailed) return { reason: "HookRunning", ...facts };
  if (refusal !== undefined) return { reason: "HookRefused", ...facts, fault: transientFaultOf(refusal.error) };
  const retry =
    live && runsToEnd(refOf(live))
      ? remedy("DeleteJobOrPod", kubectlArgumentsFor(live))
      : hookRequestCommand("retry", instance);
  return { reason: "HookFailed", ...facts, retry };
}
