import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import { startControllers } from "@slipway/apiserver/controllers";
import { byCodeUnit, type JsonValue } from "@slipway/objects";
import { createTestClock } from "../../packages/apiserver/src/testing/test-clock.ts";
import type { ReplayCluster } from "./clusters.ts";
import type { Difference } from "./difference.ts";
import { EventReader } from "./event-reader.ts";
import { LifeCycleComparison } from "./life-cycle-comparison.ts";
import { RecordedClock } from "./recorded-clock.ts";
import type { HttpStep, Recording } from "./recording.ts";
import { resolveJson, resolveText, UnresolvedReference } from "./references.ts";
import { type Answer, summary } from "./response-comparison.ts";
import type { StepResult } from "./run-sequence.ts";
import { type IncomingResponse, readBytes } from "./sender.ts";

/**
 * Replays a recording in which controllers worked and the recorder played scheduler and kubelet. The clock is the recording's,
 * and the controllers finish their work before each step, so the result does not depend on the speed of the machine.
 */
export async function runLifeCycle(recording: Recording, cluster: ReplayCluster): Promise<StepResult[]> {
  await using lifeCycle = new LifeCycle(cluster);
  // Overlapping watches each list the steps that ran meanwhile; the ids give the order.
  const listed = recording.steps.flatMap((step) => (step.type === "http" ? [step, ...step.during] : []));
  const steps = [...new Map(listed.map((step) => [step.id, step])).values()];
  for (const step of steps.sort((a, b) => byCodeUnit(a.id, b.id))) await lifeCycle.run(step);
  return lifeCycle.results;
}

/** How many seconds a repeated step may take beyond the last time that the recording has shown. */
const patienceSeconds = 4;

class LifeCycle implements AsyncDisposable {
  readonly results: StepResult[] = [];
  readonly #cluster: ReplayCluster;
  readonly #clock = createTestClock(new Date(0));
  readonly #recordedClock = new RecordedClock();
  readonly #comparison = new LifeCycleComparison();
  readonly #answers = new Map<string, Answer>();
  readonly #watches = new Map<HttpStep, EventReader>();
  readonly #stop = new AbortController();
  #controllers: AsyncDisposable | undefined;

  constructor(cluster: ReplayCluster) {
    this.#cluster = cluster;
  }

  async run(step: HttpStep): Promise<void> {
    if (step.watch !== undefined) {
      this.#watches.set(step, new EventReader(await this.#request(step)));
      return;
    }
    this.#report(step, await this.#send(step));
    for (const [open, { events }] of this.#watches) {
      if (open.during.findLast(({ watch }) => watch === undefined)?.id !== step.id) continue;
      await this.#settle();
      this.#report(open, this.#comparison.compareWatch(open.watch?.events ?? [], events));
    }
  }

  #report({ id, about, isPreparation, request }: HttpStep, differences: readonly Difference[]): void {
    const outcome = differences.length === 0 ? "passed" : "failed";
    if (isPreparation && outcome === "passed") return;
    this.results.push({ id, about, isPreparation, outcome, differences, request: `${request.method} ${request.path}` });
  }

  async #send(step: HttpStep): Promise<readonly Difference[]> {
    const recordedMs = this.#recordedClock.timeOf(step)?.getTime() ?? 0;
    await this.#pass(Math.max(0, recordedMs - this.#clock.now().getTime()));
    let differences = await this.#exchange(step);
    for (let second = 0; step.isRepeated && differences.length > 0 && second < patienceSeconds; second++) {
      // The namespace controller retries by the clock of the machine, at least every two seconds.
      if (/^\/api\/v1\/namespaces\/[^/]+$/.test(step.request.path)) await sleep(1000);
      await this.#pass(1000);
      differences = await this.#exchange(step);
    }
    return differences;
  }

  /** In memory, work consists of promises only, so a turn of the event loop completes it. Retries need a moment on the clock. */
  async #settle(): Promise<void> {
    for (let round = 0; round < 4; round++) {
      await nextTurn();
      this.#advance(10);
    }
    await nextTurn();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await this.#controllers?.[Symbol.asyncDispose]();
  }

  #advance(ms: number): void {
    this.#clock.advance(ms);
    this.#cluster.setTime(this.#clock.now());
  }

  async #pass(ms: number): Promise<void> {
    this.#advance(ms);
    const { cluster, failures } = this.#cluster;
    const host = {
      ...this.#clock,
      logError: (what: string, error: unknown) => void failures.push(`${what}: ${error}`),
    };
    const certificate = "-----BEGIN CERTIFICATE-----\n";
    this.#controllers ??= startControllers({ client: cluster.client, host, set: "workloads", certificate });
    await this.#settle();
  }

  #request({ request }: HttpStep): Promise<IncomingResponse> {
    const path = resolveText(request.path, this.#answers);
    const body = request.body && resolveJson(request.body, this.#answers);
    return this.#cluster.sender.send({ ...request, path, body, signal: this.#stop.signal });
  }

  async #exchange(step: HttpStep): Promise<readonly Difference[]> {
    try {
      const response = await this.#request(step);
      const answer = { ...response, bytes: await readBytes(response) };
      if (answer.status !== step.status) {
        return [{ path: "status", expected: String(step.status), got: `${answer.status} ${summary(answer)}` }];
      }
      const recorded = step.body.form === "json" ? step.body.value : null;
      const ours: JsonValue = this.#comparison.align(recorded, JSON.parse(Buffer.from(answer.bytes).toString()));
      this.#answers.set(step.id, { ...answer, bytes: Buffer.from(JSON.stringify(ours)) });
      if (step.isPreparation) return [];
      return [
        ...this.#comparison.compare(recorded, ours, "body"),
        ...this.#comparison.compare(step.headers.warning ?? [], answer.headers.warning ?? [], "header warning"),
      ];
    } catch (error) {
      if (!(error instanceof UnresolvedReference)) throw error;
      return [{ path: "reference", expected: "an earlier answer that has it", got: error.message }];
    }
  }
}
