/** Runs the verifications that a release asks of an instance, as actions, and keeps their results. */

import { createTarget } from "@slipway/deploy/engine";
import { conditionOf, formatReference, objectAt, textAt } from "@slipway/objects";
import { hasEnded, isJob, isVerification } from "@slipway/objects/facts";
import { hashOf } from "../../definition/hash.ts";
import { instanceLabel } from "../../definition/names.ts";
import { isRequestedByRelease, type RecordedActionRun, releaseRequestPrefix } from "../../record/action-record.ts";
import type { Findings } from "../../record/findings.ts";
import { differsOnlyInReplicas } from "../../record/revision-change.ts";
import {
  idOfTreeState,
  isAfterReturn,
  type OpenVerificationRun,
  unansweredVerifications,
  type Verification,
  type VerificationRequest,
  verificationResultFor,
  verificationsOf,
  withVerificationResult,
} from "../../record/verifications.ts";
import { type PassContext, renderOutsidePass } from "../context.ts";
import { hashesOfVerifications } from "../hooks/declare-hooks.ts";
import { childrenNeededByHook } from "../hooks/hook-needs.ts";
import { listsAllChildren } from "../render/extent.ts";
import { preparePassIfValid } from "../targets.ts";
import { type ChildWait, diagnoseAfterMs } from "../timing.ts";
import type { ActionRunner, EndedRun } from "./action-runner.ts";
import { type ActionStep, stepsOfAction } from "./action-steps.ts";

/** How many verifications keep their results although the instance's revision does not have them. */
const maxUnoffered = 20;

export class VerificationRunner {
  readonly #runner: ActionRunner;
  readonly #context: PassContext;
  readonly #request: VerificationRequest | undefined;
  readonly #isAsReported: boolean;

  constructor(runner: ActionRunner, context: PassContext) {
    this.#runner = runner;
    this.#context = context;
    this.#isAsReported = isAsReported(context, runner.running);
    this.#request = this.#isAsReported ? context.verifying?.request : undefined;
  }

  /** The verifications as the status is to have them, with the runs that have ended in this pass. */
  get all(): readonly Verification[] {
    const { verifying } = this.#context;
    const all = new Map(renderedVerifications(this.#context).map((each) => [each.name, each]));
    const storedAs = (name: string): Verification => all.get(name) ?? { name };
    for (const ended of this.#runner.ended.filter(({ run }) => isVerification(run.action)))
      all.set(ended.run.action, this.#afterRun(storedAs(ended.run.action), ended));
    const run = this.#runner.running;
    const open = run && isRequestedByRelease(run) ? run.action : undefined;
    if (open !== undefined) all.set(open, storedAs(open));
    const isWithdrawn = (name: string): boolean => verifying !== undefined && !verifying.request?.names.includes(name);
    return [...all.values()].map((each) => ({
      ...each,
      postponed: isWithdrawn(each.name) ? undefined : each.postponed,
      running: each.name === open ? this.#openRunOf(each) : undefined,
    }));
  }

  #openRunOf({ running }: Verification): OpenVerificationRun | undefined {
    if (this.#request === undefined) return running;
    const { names: _, ...request } = this.#request;
    return { ...(running && idOf(running) === idOf(request) ? running : request), obstacle: this.#runner.obstacle };
  }

  #afterRun(stored: Verification, ended: EndedRun): Verification {
    const { run, failure, repeatInMs, obstacle, lack } = ended;
    const [request, nowMs] = [this.#request, this.#context.host.now().getTime()];
    if (request === undefined || !isRequestedByRelease(run)) return this.#afterRunByHand(stored, ended);
    if (repeatInMs === undefined)
      return withVerificationResult(stored, request.when, { ...request.subject, failure, endMs: nowMs });
    const cannotStart = obstacle === "fault" || undefined;
    // A registry or a webhook may fail for a moment, so a second run follows before the release comes to rest.
    const delayMs = cannotStart && stored.postponed === undefined ? diagnoseAfterMs : repeatInMs;
    const isBrief = delayMs <= diagnoseAfterMs;
    const untilMs = Math.min(nowMs + delayMs, lack?.untilMs ?? Infinity);
    return { ...stored, postponed: { why: failure ?? "", untilMs, isBrief, cannotStart, lack } };
  }

  /** A failure by hand counts while a release answers for the tree. A pass proves nothing, but it lets the release try again. */
  #afterRunByHand(stored: Verification, { run, failure, repeatInMs }: EndedRun): Verification {
    const { verifying, host } = this.#context;
    if (failure === undefined && isAfterReturn(stored.before))
      return { ...stored, hasPassedByHand: true, before: stored.before && { ...stored.before, failure } };
    if (failure === undefined)
      return {
        ...stored,
        hasPassedByHand: true,
        after: stored.after?.failure === undefined ? stored.after : undefined,
      };
    const asked = this.#request?.when === "after" ? this.#request : undefined;
    const watched = repeatInMs === undefined ? (verifying?.findWatched?.() ?? asked) : undefined;
    const counts = watched?.names.includes(stored.name) && Date.parse(run.startTime ?? "") >= watched.sinceMs;
    // An earlier failure stands, because an edit since then must not clear the release.
    if (!watched || !counts || verificationResultFor({ ...watched, sinceMs: 0 }, stored)?.failure !== undefined)
      return stored;
    return withVerificationResult(stored, "after", { ...watched.subject, failure, endMs: host.now().getTime() });
  }

  /** Takes the running action as far as it goes, unless it is a verification that a change has overtaken. */
  async advance(): Promise<ChildWait | undefined> {
    const [run, request] = [this.#runner.running, this.#request];
    if (run === undefined || !isVerification(run.action)) return this.#runner.advance();
    if (!this.#isAsReported) return this.#runner.endVerification();
    if (!isRequestedByRelease(run)) return this.#runner.advance();
    if (this.#context.verifying === undefined)
      return { message: "the controller has yet to read its release", hasFailed: false, recheckMs: 1_000 };
    if (request === undefined || run.request !== idOf(request)) return this.#runner.endVerification();
    const steps = await this.#stepsOf(run.action);
    return this.#runner.advance(typeof steps === "string" ? [] : steps);
  }

  /** Begins the next verification that the release has asked for, if one is due. */
  async beginNext(): Promise<ChildWait | undefined> {
    const [runner, request, all, { host, parent }] = [this.#runner, this.#request, this.all, this.#context];
    if (request === undefined) return undefined;
    const dueInMs = (name: string): number =>
      (all.find((each) => each.name === name)?.postponed?.untilMs ?? 0) - host.now().getTime();
    const [action] = unansweredVerifications(request, all).toSorted((a, b) => dueInMs(a) - dueInMs(b));
    if (action === undefined) return undefined;
    // A result is safe only in the status, so the pass that has found one writes nothing else first.
    const recheckMs = runner.ended.length > 0 ? 1 : dueInMs(action);
    if (recheckMs > 0) return { message: "it is about to start", hasFailed: false, recheckMs };

    const id = hashOf(parent.object.metadata.uid ?? "", `${runner.record.serial}`).slice(0, 10);
    const run = { id, action, request: idOf(request), state: "Waiting" } as const;
    const steps = await this.#stepsOf(action);
    if (typeof steps === "string") return runner.end(run, steps);
    return runner.begin(run, steps);
  }

  /** After a return, the Jobs get other names, so that the failed ones stay with their logs. */
  async #stepsOf(name: string): Promise<readonly ActionStep[] | string> {
    const steps = await this.#renderSteps(name);
    return typeof steps === "string" || !isAfterReturn(this.#request?.subject) ? steps : steps.map(withOtherName);
  }

  /** The steps of a verification, from the latest revision if the instance's own lacks it or cannot start it, or a text that says why it cannot pass. */
  async #renderSteps(name: string): Promise<readonly ActionStep[] | string> {
    const own = stepsOfAction(name, this.#context);
    const { parent, secrets, kind, reader, verifying, recorded } = this.#context;
    const revision = verifying?.latest;
    // Without this, a release that mends a verification would wait for the form that cannot start.
    const triesNewForm =
      verificationsOf(parent.object).some((each) => each.name === name && each.postponed?.cannotStart) &&
      this.#request?.subject.target?.includes(revision?.name ?? "");
    if (own.length > 0 && !triesNewForm) return own;
    const cached = kind.children.of(parent);
    const next = revision && (await renderOutsidePass({ parent, secrets, revision, cached }, kind, { reader }));
    if (next === undefined || "state" in next) return next?.message ?? "its revision is not stored";
    const { targets, order, invalid } = preparePassIfValid(next);
    const steps = invalid === undefined ? stepsOfAction(name, next) : [];
    if (steps.length === 0)
      return invalid ?? "the render no longer has it. If that is meant, publish its kind without it";
    const needs = steps.flatMap(({ target }) => [...childrenNeededByHook(target, targets, order)]);
    const missing = targets.find(({ key }) => needs.includes(key) && !recorded.has(key));
    return missing ? `it needs ${formatReference(missing.ref)}, which comes with the new revision` : steps;
  }

  /** A finding for each verification whose last run has failed. The instance stays ready. */
  get findings(): Findings {
    return this.all.flatMap(({ name, form }) => {
      const last = this.#runner.record.runs.findLast((run) => run.action === name && hasEnded(run));
      const message = last?.message?.replace(/\.$/, "") ?? "";
      return form !== undefined && last?.state === "Failed" ? { reason: "VerificationFailed", name, message } : [];
    });
  }
}

/** The stored verifications, with the forms that the render has. */
export function renderedVerifications({ rendered, parent, revision }: PassContext): readonly Verification[] {
  const stored = verificationsOf(parent.object);
  if (!listsAllChildren(rendered)) return stored;
  const forms = new Map(hashesOfVerifications(rendered.actionMarks));
  // A fault elsewhere in the tree can make a verification vanish. Only an edit, or a revision that was known to lack it, removes one that has passed.
  const last = objectAt(parent.object, "status", "reconciled");
  for (const { name, form, before } of last.generation === parent.object.metadata.generation ? stored : []) {
    const isExpected = last.revision === revision.name || before?.target?.includes(revision.name);
    if (isExpected && form !== undefined && before !== undefined && before.failure === undefined && !forms.has(name))
      forms.set(name, form);
  }
  const others = stored.filter(
    ({ name, before, postponed, running }) => !forms.has(name) && (before ?? postponed ?? running),
  );
  return [
    ...Array.from(forms, ([name, form]) => ({ ...stored.find((each) => each.name === name), name, form })),
    ...others.slice(-maxUnoffered).map((each) => ({ ...each, form: undefined, after: undefined })),
  ];
}

/** Whether the instance is still as the release has seen it in its status. An edit or an undo may have come since. */
function isAsReported({ parent: { object }, revision }: PassContext, run: RecordedActionRun | undefined): boolean {
  if (textAt(object, "status", "revision") !== revision.name) return false;
  if (conditionOf(object, "Ready")?.observedGeneration === object.metadata.generation) return true;
  if (run === undefined || !isVerification(run.action)) return false;
  // A nested instance cannot tell whether its parent was edited or scaled. The release can, and withdraws its request after an edit.
  const isNested = object.metadata.labels?.[instanceLabel] !== undefined;
  return differsOnlyInReplicas(object) || (isNested && isRequestedByRelease(run));
}

function idOf({ when, subject }: OpenVerificationRun): string {
  return `${releaseRequestPrefix}${when} ${idOfTreeState(subject)}`;
}

function withOtherName(step: ActionStep): ActionStep {
  const { ref, body } = step.target;
  if (!isJob(ref)) return step;
  const name = `${ref.name.slice(0, 57)}-${hashOf(ref.name).slice(0, 5)}`;
  return { ...step, target: createTarget({ ...body, metadata: { ...body.metadata, name } }) };
}
