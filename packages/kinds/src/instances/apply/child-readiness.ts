import { type Change, type Readiness, type ReadinessRules, readinessOf, type Target } from "@slipway/deploy";
import {
  type ApplyOrder,
  awaitsConsumer,
  type ChildRecord,
  diagnose,
  type Explanation,
  hasLostReport,
  podsOf,
  type RecordEntry,
  renewNotes,
  type StatusNotes,
  untilCurrentMs,
  untilDeadlineCountsMs,
  waiting,
  withNotes,
  withRemedy,
} from "@slipway/deploy/engine";
import {
  conditionOf,
  formatGroupKind,
  formatReference,
  type KubernetesObject,
  type ObjectKey,
  textAt,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import {
  exitsOf,
  hasStatusCode,
  isCustom,
  isInstance,
  isJob,
  isWorkload,
  podCauseOf,
  rollsOut,
  storedFindingsOf,
  untilSteadyMs,
} from "@slipway/objects/facts";
import type { LiveObjects } from "../../record/children.ts";
import type { PassContext } from "../context.ts";
import { type ChildWait, diagnoseAfterMs } from "../timing.ts";
import { NewRoutes } from "./new-routes.ts";

type Notes = StatusNotes & Pick<ChildRecord, "isNewRoute">;

interface Verdict {
  readonly readiness: Readiness;
  readonly live?: KubernetesObject;
  readonly notes?: Notes;
  readonly hasLostReport?: boolean;
  /** Whether the child is a workload that is not ready while its pods keep crashing. One with a rule of the author is not. */
  readonly mustRun?: boolean;
  /** Whether the child is a claim that waits to be bound, and has no rule of the author. */
  readonly isUnbound?: boolean;
  /** When the verdict expires, in milliseconds from now. */
  readonly recheckMs?: number | undefined;
}

const overruleByKind = "the kind's author can say so with readyWhen or readiness";

/** How long a controller may take to write the first condition of a custom resource, in milliseconds. */
const firstConditionMs = 10_000;

/** The readiness of the children that one pass has found in their wanted state. */
export class ChildReadiness {
  readonly #context: PassContext;
  readonly #verdicts = new Map<ObjectKey, Verdict>();
  readonly #rules: ReadinessRules | undefined;
  readonly #newRoutes: NewRoutes;
  /** The workloads that report to be ready, but do not count as ready yet. */
  readonly #unsteady = new Map<ObjectKey, Pick<ChildWait, "message" | "recheckMs">>();

  constructor(context: PassContext, rules: ReadinessRules | undefined, dropped: readonly Pick<Target, "ref">[] = []) {
    this.#context = context;
    this.#newRoutes = new NewRoutes(context.recorded, dropped);
    this.#rules = rules;
  }

  /** Whether the child is in its wanted state. The others have to wait for another child, or were rejected. */
  has(key: ObjectKey): boolean {
    return this.#verdicts.has(key);
  }

  isReady(key: ObjectKey): boolean {
    return this.#verdicts.get(key)?.readiness.state === "ready";
  }

  /** Whether the child is a new route that does not work yet, or has yet to be created. */
  isAwaitedRoute({ key, ref }: Target): boolean {
    return this.#newRoutes.has(ref) && !this.isReady(key);
  }

  /** Whether an operator's report on a child is gone. Children that were made from it then only seem unwanted. */
  get hasLostReport(): boolean {
    return [...this.#verdicts.values()].some(({ hasLostReport }) => hasLostReport);
  }

  /** When the first verdict expires, in milliseconds from now. */
  get recheckMs(): number | undefined {
    return earliestOf([...this.#verdicts.values()].map(({ recheckMs }) => recheckMs));
  }

  /** What the child's record has to keep for the next pass. */
  notesOn(key: ObjectKey): Notes | undefined {
    return this.#verdicts.get(key)?.notes;
  }

  /** Counts as ready a Job that was cleaned up, or a child that is marked not to be created. */
  excuse(key: ObjectKey): void {
    this.#verdicts.set(key, { readiness: { state: "ready", message: "" } });
  }

  /** Reads the pods of the workloads that are back after a crash. Call it before `judge`. Healthy children cost no request. */
  async findCrashLoops(children: LiveObjects): Promise<void> {
    for (const [key, { mayCrash }] of this.#context.recorded) {
      const live = mayCrash ? children.get(key) : undefined;
      if (live === undefined || readinessOf(live).state !== "ready") continue;
      try {
        const recheckMs = await this.#untilSteadyMs(live);
        if (recheckMs > 0)
          this.#unsteady.set(key, { message: "a container has restarted and must stay up for longer", recheckMs });
      } catch (error) {
        if (!hasStatusCode(error, 403))
          this.#unsteady.set(key, { message: "it was down, and its pods cannot be read" });
      }
    }
  }

  async #untilSteadyMs(workload: KubernetesObject): Promise<number> {
    const { reader, host, signal } = this.#context;
    const exits = (await podsOf(workload, reader, { signal })).flatMap(exitsOf);
    return Math.max(0, ...exits.map((exit) => untilSteadyMs(exit, host.now())));
  }

  /** Notes the workloads that crash before their parent is ready. The reader shares its lists with the diagnosis. */
  async #noteCrashes(unready: readonly Target[]): Promise<void> {
    for (const { key } of unready) {
      const verdict = this.#verdicts.get(key);
      if (verdict?.live === undefined || !verdict.mustRun || verdict.notes?.mayCrash) continue;
      const mayCrash = (await this.#untilSteadyMs(verdict.live).catch(() => 0)) > 0;
      this.#verdicts.set(key, { ...verdict, notes: { ...verdict.notes, mayCrash } });
    }
  }

  /**
   * Judges whether a child that is in its wanted state is ready.
   * @param entry what the pass records about the child
   */
  judge(change: Change, live: KubernetesObject, entry: RecordEntry): void {
    const { key, ref, body: input } = change.target;
    const { parent, cause, host } = this.#context;
    const now = host.now();
    const [childRule, kindRule] = [this.#context.rendered.ruleOf?.(live), this.#rules?.get(formatGroupKind(ref))];
    const isNewRoute = this.#newRoutes.has(ref, live);
    const ownRule = childRule ?? (isNewRoute && kindRule === undefined ? this.#newRoutes.rule : undefined);
    const rule = ownRule ?? kindRule;
    const ageMs = now.getTime() - Date.parse(live.metadata.creationTimestamp ?? "");
    const reportsConditions = isCustom(live) && Math.abs(ageMs) < firstConditionMs; // the server's clock may be ahead
    const present = readinessOf(live, { rule, reportsConditions, input });
    const isBuiltIn = present.state === readinessOf(live, { input }).state;
    const before = this.#context.recorded.get(key);
    const mustRun = rule === undefined && isWorkload(ref) && !isJob(ref);
    const unsteady = mustRun && present.state === "ready" ? this.#unsteady.get(key) : undefined;
    const wasUp = change.action === "unchanged" && cause.wasReady;
    const isDown = present.state !== "ready" || unsteady !== undefined;
    const notes: Notes = {
      ...renewNotes(before ?? {}, live, hasNewSpec(change, entry, before), now),
      readiness: isBuiltIn ? undefined : rule === undefined ? "new" : present.state,
      waits: ownRule !== undefined && present.state === "waiting" ? present.message : unsteady?.message,
      mayCrash: mustRun && isDown && (wasUp || before?.mayCrash),
      isNewRoute,
    };
    const retryMs = present.state === "failed" ? untilDeadlineCountsMs(live, parent.fieldManager, now.getTime()) : 0;
    const silenceMs = notes.readiness === "new" ? firstConditionMs - ageMs : 0;
    const readiness =
      retryMs > 0
        ? waiting(`an earlier attempt failed (${present.message})`)
        : withNotes(unsteady === undefined ? present : waiting(unsteady.message), live, notes);
    this.#verdicts.set(key, {
      live,
      readiness,
      notes,
      mustRun,
      isUnbound: rule === undefined && live.kind === "PersistentVolumeClaim" && readiness.state === "waiting",
      recheckMs: earliestOf([retryMs, silenceMs, untilCurrentMs(notes, now), unsteady?.recheckMs]),
      hasLostReport: hasLostReport(live, before?.reported) && readiness.state !== "ready",
    });
  }

  /**
   * Counts the claims of a stage as ready that bind only once a pod uses them, while none does. A claim whose workload is about
   * to start costs no request.
   */
  async judgeLateClaims(stage: readonly Target[], order: ApplyOrder, children: LiveObjects): Promise<void> {
    const { reader, recorded, signal } = this.#context;
    for (const { key } of stage) {
      const { live, isUnbound, notes } = this.#verdicts.get(key) ?? {};
      if (live === undefined || !isUnbound) continue;
      const isMounted = (user: Target): boolean =>
        order.uses(user.key).includes(key) &&
        order.awaits(user.key).length === 0 &&
        isStarting(user, children.get(user.key));
      if (order.stages.some(({ items }) => items.some(isMounted))) continue;
      const wasLate = recorded.get(key)?.readiness === "ready";
      if (!(await awaitsConsumer(live, reader, { signal }).catch(() => wasLate))) continue;
      this.#verdicts.set(key, {
        live,
        readiness: readinessOf(live, { awaitsConsumer: true }),
        notes: { ...notes, readiness: "ready" },
      });
    }
  }

  /**
   * Finds the child that the instance waits for, and why. A failed one comes first.
   * @param leaving children whose predecessors are still being deleted
   */
  async findWait(targets: readonly Target[], [leaving]: readonly Target[]): Promise<ChildWait | undefined> {
    const { reader, waitedMs = 0, signal } = this.#context;
    const diagnoses = waitedMs >= diagnoseAfterMs;
    const unready = targets.filter(({ key }) => this.has(key) && !this.isReady(key));
    const failed = unready.filter(({ key }) => this.#verdicts.get(key)?.readiness.state === "failed");
    if (diagnoses) await this.#noteCrashes(unready);
    for (const target of [...failed, ...unready]) {
      const { live, readiness: known, notes } = this.#verdicts.get(target.key) ?? {};
      if (live === undefined || known === undefined) continue;
      const hasFailed = known.state === "failed";
      const readiness: Readiness & Explanation =
        diagnoses || hasFailed ? await diagnose(live, known, reader, { signal }) : known;
      // A claim that waits for a pod says less than the workload that fails to make one.
      if (readiness.state === "ready" && target !== unready.at(-1)) continue;
      const message = diagnoses ? withRemedy(readiness, overruleByKind) : readiness.message;
      const condition = conditionOf(live, "Ready");
      const complaint = condition?.status === "True" ? undefined : condition;
      const operatorMessage = notes?.waits === undefined ? "" : textAt(complaint, "message");
      const reason = isCustom(live) ? textAt(complaint, "reason") : "";
      // The author's text from `readyWhen` is followed by the operator's reason and message, unless it already quotes that message.
      const [lead, detail] = message.includes(operatorMessage) ? ["", message] : [message, operatorMessage];
      const wait = { hasFailed, live, cause: readiness.cause, recheckMs: this.recheckMs };
      if (lead === "" && isInstance(live)) return { ...wait, ...quoteNested(live, reason, detail) };
      const parts = [formatReference(target.ref), lead, reason !== detail && reason, detail];
      return { ...wait, message: parts.filter(Boolean).join(": ") };
    }
    const absent = leaving ?? targets.find(({ key }) => !this.has(key));
    const fact = leaving === undefined ? "not applied yet" : "the old one is being deleted";
    return absent && { message: `${formatReference(absent.ref)}: ${fact}`, hasFailed: false };
  }
}

/** Names only the innermost instance before the cause, however many lie between. Its reason `Waiting` would add nothing. */
function quoteNested(
  nested: KubernetesObject,
  reason: string,
  message: string,
): Pick<ChildWait, "from" | "message" | "cause"> {
  const [{ from: deeper, facts } = {}] = storedFindingsOf(nested);
  const cause = facts?.podReason === undefined ? undefined : podCauseOf(facts.podReason, facts.message);
  if (deeper !== undefined && message.startsWith(formatReference(deeper))) return { from: deeper, message, cause };
  const from = refOf(nested);
  return {
    from,
    cause,
    message: [formatReference(from), reason !== "Waiting" && reason, message].filter(Boolean).join(": "),
  };
}

function earliestOf(delaysMs: readonly (number | undefined)[]): number | undefined {
  const pending = delaysMs.filter((each): each is number => each !== undefined && each > 0);
  return pending.length === 0 ? undefined : Math.min(...pending);
}

/** Whether the parent has changed the child's spec: in this pass, or in one that ended before it could record that. */
function hasNewSpec(change: Change, entry: RecordEntry, before: ChildRecord | undefined): boolean {
  if (change.action === "change" || change.action === "adopt") {
    if (change.live.metadata.generation !== entry.generation) return true;
  }
  return (
    before?.uid === entry.uid && before.generation !== entry.generation && before.fingerprint !== entry.fingerprint
  );
}

function isStarting({ ref }: Target, live: KubernetesObject | undefined): boolean {
  return rollsOut(ref) && (live === undefined || readinessOf(live).state !== "ready");
}
