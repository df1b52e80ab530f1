/** Plays whole rollouts of one kind whose tenants come and go, which is cheap enough for thousands of histories. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { decide, definitionOf } from "../../../../../tests/support/one-kind.ts";
import type { RolloutStatus } from "../../definition/definition-status.ts";
import { namespaceCalendarOf } from "../stored/calendar.ts";
import type { RolloutInstance } from "../stored/instance.ts";
import { statusAfterResume } from "../stored/resume.ts";

const namespaces = ["a", "b", "c"];
const [tickMs, startMs, windowMs] = [5_000, 10_000, 120_000];
const action = fc.constantFrom("wait", "wait", "order", "delete", "edit", "pause", "hold", "approve");
const histories = fc.record({
  snapshot: fc.array(fc.constantFrom(...namespaces), { minLength: 1, maxLength: 8 }),
  stages: fc.shuffledSubarray(namespaces).chain((names) =>
    fc.tuple(
      ...names.map((name) =>
        fc.record({
          namespaceSelector: fc.constant(`name=${name}`),
          approval: fc.boolean(),
          waitSeconds: fc.constantFrom(0, 30),
        }),
      ),
    ),
  ),
  windows: fc.subarray(namespaces),
  /** A negative target is an instance of the present wave. */
  steps: fc.array(fc.tuple(action, fc.integer({ min: -8, max: 8 })), { maxLength: 40, size: "max" }),
});
type History = typeof histories extends fc.Arbitrary<infer Value> ? Value : never;

interface Tenant extends Pick<RolloutInstance, "key" | "namespace"> {
  isPaused: boolean;
  changedMs: number;
  movedMs?: number;
  change?: RolloutInstance["change"];
}

class Snapshot {
  nowMs = 0;
  status: RolloutStatus = { revision: "new" };
  stable = "old";
  tenants: Tenant[] = [];
  readonly hold = new Set<string>();
  /** The instances that were paused or held with the revision. */
  readonly exempt = new Set<Tenant>();
  readonly #history: History;
  readonly #lifeMs: number;

  /** @param lifeMs how long after its move an instance fails */
  constructor(history: History, lifeMs: number) {
    [this.#history, this.#lifeMs] = [history, lifeMs];
    this.tenants = history.snapshot.map((namespace, index) => ({
      key: `${namespace}/${index}`,
      namespace,
      isPaused: false,
      changedMs: -1e6,
    }));
  }

  isBroken = ({ movedMs = Infinity }: Tenant) => this.nowMs >= movedMs + this.#lifeMs;

  #see = (tenant: Tenant): RolloutInstance => ({
    ...tenant,
    revision: tenant.movedMs === undefined ? "old" : "new",
    isActive: !tenant.isPaused,
    isReady: !tenant.isPaused && this.nowMs >= tenant.changedMs + startMs && !this.isBroken(tenant),
    readySinceMs: tenant.changedMs + startMs,
    downSinceMs: tenant.changedMs,
  });

  act(name: History["steps"][number][0], target: number): void {
    const some = this.tenants.filter(({ key }) => target >= 0 || this.status.wave?.includes(key));
    const [tenant, namespace = ""] = [some[Math.abs(target) % some.length], namespaces.at(target % 3)];
    const { gate, approved = [] } = this.status;
    if (name === "order")
      this.tenants.push({ key: `${namespace}/at${this.nowMs}`, namespace, isPaused: false, changedMs: this.nowMs });
    if (name === "hold" && !this.hold.delete(namespace)) this.hold.add(namespace);
    if (name === "approve" && gate?.reason === "Approval")
      this.status = {
        ...this.status,
        approved: [...approved, this.#history.stages[(gate.stage ?? 0) - 1]?.namespaceSelector ?? ""],
      };
    if (tenant === undefined) return;
    if (name === "delete") this.tenants = this.tenants.filter((each) => each !== tenant);
    if (name === "pause") tenant.isPaused = !tenant.isPaused;
    if (name === "edit" && this.#see(tenant).isReady)
      Object.assign(tenant, { changedMs: this.nowMs, change: { state: "Edited" } });
  }

  tick(): void {
    const { stages, windows } = this.#history;
    const { nowMs, status, stable, tenants } = this;
    const settings = { stages, hold: [...this.hold], minReadySeconds: 20 };
    const { stageOf } = namespaceCalendarOf(settings, (name) => ({ labels: { name } }), nowMs);
    const isClosed = (name: string) => windows.includes(name) && nowMs % windowMs < windowMs / 2;
    const findNamespace = (name: string) => ({
      labels: { name },
      annotations: isClosed(name) ? { "slipway/maintenance-window": "Mon 02:00-04:00 UTC" } : {},
    });
    const definition = definitionOf({ settings, rollout: status, completedRevisions: ["old", stable] });
    const write = decide(
      { definition, instances: tenants.map(this.#see), check: { rejection: undefined } },
      { nowMs, findNamespace },
    );
    this.status = write.status;
    if (write.isStable) this.stable = "new";
    for (const tenant of tenants) {
      const { key, namespace, movedMs, isPaused } = tenant;
      if (movedMs !== undefined && (isPaused || this.hold.has(namespace))) this.exempt.add(tenant);
      if (movedMs !== undefined || !this.status.wave?.includes(key)) continue;
      const stage = stages[stageOf(namespace)];
      expect(isClosed(namespace), "a window is kept").toBe(false);
      if (stage?.approval) expect(status.approved).toContain(stage.namespaceSelector);
      const { isReady } = this.#see(tenant);
      Object.assign(tenant, {
        movedMs: nowMs,
        changedMs: nowMs,
        change: { state: isReady ? "Changed" : "WasNotReady" },
      });
    }
    this.nowMs += tickMs;
  }
}

const numRuns = Number(process.env.SLIPWAY_RUNS ?? 400);

test("a revision that breaks every instance has one down at a time, and does not become stable", () => {
  const holds = (history: History, lifeMs: number) => {
    const snapshot = new Snapshot(history, lifeMs);
    for (const [name, target] of history.steps) {
      snapshot.act(name, target);
      if (snapshot.tenants.length === 0 && !snapshot.status.waves) return;
      snapshot.tick();
      expect(
        snapshot.tenants.filter((each) => snapshot.isBroken(each) && !snapshot.exempt.has(each)).length,
      ).toBeLessThan(2);
      expect(snapshot.stable).toBe("old");
    }
  };
  fc.assert(fc.property(histories, fc.constantFrom(0, 25_000), holds), { numRuns });
});

test("a sound revision reaches everybody, unless all who tried it are gone", () => {
  const holds = (history: History) => {
    const snapshot = new Snapshot(history, Infinity);
    for (const [name, target] of history.steps) {
      snapshot.act(name, target);
      snapshot.tick();
    }
    snapshot.hold.clear();
    for (const tenant of snapshot.tenants) tenant.isPaused = false;
    const isDone = () =>
      snapshot.status.stopped?.lacksProof || snapshot.tenants.length === 0
        ? snapshot.tenants.every(({ movedMs }) => movedMs === undefined)
        : snapshot.stable === "new" && snapshot.tenants.every(({ movedMs }) => movedMs !== undefined);
    for (let ticks = 0; ticks < 500 && !isDone(); ticks++) {
      snapshot.act("approve", 0);
      // A stage whose witness is gone waits for a person.
      const isEmptied = (stage?: string) =>
        stage && !snapshot.tenants.some(({ namespace }) => stage === `name=${namespace}`);
      if (isEmptied(snapshot.status.watched?.stage)) snapshot.status = statusAfterResume(snapshot.status, [], true);
      snapshot.tick();
    }
    expect(isDone(), JSON.stringify(snapshot.status)).toBe(true);
  };
  fc.assert(fc.property(histories, holds), { numRuns: numRuns / 4 });
});
