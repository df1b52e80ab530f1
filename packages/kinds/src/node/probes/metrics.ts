import { Counter, collectDefaultMetrics, Gauge, Histogram, Registry } from "prom-client";
import { maxNamedInstances } from "../../controller/definitions/instance-problems.ts";
import type { KindStatistics } from "../../controller/definitions/kind-runners.ts";
import { parseInstanceKey } from "../../definition/names.ts";
import { kindPhases } from "../../release/stored/report.ts";

/** The Prometheus metrics of `slipway controller`. */
export class ControllerMetrics {
  readonly registry: Registry = new Registry();
  readonly onPass: (definition: string, reason: string, seconds: number) => void;
  readonly onError: (definition: string) => void;

  /** Registers the metrics. `statistics` returns `undefined` while this process is not the leader. */
  constructor(statistics: () => readonly KindStatistics[] | undefined) {
    const registers = [this.registry];
    collectDefaultMetrics({ register: this.registry });
    new Gauge({
      name: "slipway_kinds_leader",
      help: "1 while this process holds the Lease.",
      registers,
      collect() {
        this.set(statistics() === undefined ? 0 : 1);
      },
    });
    new Gauge({
      name: "slipway_kinds_instances",
      help: "Instances, by the reason of their Ready condition.",
      labelNames: ["definition", "reason"],
      registers,
      collect() {
        this.reset();
        for (const { definition, instances } of statistics() ?? []) {
          for (const [reason, count] of instances) this.set({ definition, reason }, count);
        }
      },
    });
    new Gauge({
      name: "slipway_kinds_stalled_instances",
      help: "Instances whose Stalled condition is true.",
      labelNames: ["definition"],
      registers,
      collect() {
        this.reset();
        for (const { definition, stalled = 0 } of statistics() ?? []) this.set({ definition }, stalled);
      },
    });
    new Gauge({
      name: "slipway_kinds_instance_problem",
      help: `1 for an instance that is stalled or has a child with a failing condition, for up to ${maxNamedInstances} instances of a kind.`,
      labelNames: ["definition", "namespace", "name", "condition", "reason"],
      registers,
      collect() {
        this.reset();
        for (const { definition, problems } of statistics() ?? []) {
          for (const problem of problems?.named ?? []) this.set({ definition, ...problem }, 1);
        }
      },
    });
    new Gauge({
      name: "slipway_kinds_instance_problems_omitted",
      help: "Instances that have a problem and are over the limit of those that are named.",
      labelNames: ["definition"],
      registers,
      collect() {
        this.reset();
        for (const { definition, problems } of statistics() ?? []) this.set({ definition }, problems?.omitted ?? 0);
      },
    });
    new Gauge({
      name: "slipway_kinds_instance_harmed",
      help: "1 for an instance that a release has broken, or that fails a verification after a stop, until it works again.",
      labelNames: ["definition", "namespace", "name"],
      registers,
      collect() {
        this.reset();
        for (const { definition, harmed = [] } of statistics() ?? []) {
          for (const key of harmed) this.set({ definition, ...parseInstanceKey(key) }, 1);
        }
      },
    });
    new Gauge({
      name: "slipway_kinds_approval_waiting",
      help: "1 while the release of a definition waits for an approval.",
      labelNames: ["definition"],
      registers,
      collect() {
        this.reset();
        for (const { definition, awaitsApproval } of statistics() ?? [])
          this.set({ definition }, awaitsApproval ? 1 : 0);
      },
    });
    new Gauge({
      name: "slipway_kinds_release_blocked",
      help: "1 while the release of a definition waits for an instance that cannot be tried or verified.",
      labelNames: ["definition"],
      registers,
      collect() {
        this.reset();
        for (const { definition, isBlocked } of statistics() ?? []) this.set({ definition }, isBlocked ? 1 : 0);
      },
    });
    new Gauge({
      name: "slipway_kinds_definition_phase",
      help: "1 for the phase that a definition is in, and 0 for the others.",
      labelNames: ["definition", "phase"],
      registers,
      collect() {
        this.reset();
        for (const { definition, phase: present } of statistics() ?? []) {
          for (const phase of kindPhases) this.set({ definition, phase }, Number(phase === present));
        }
      },
    });
    new Gauge({
      name: "slipway_kinds_queue_length",
      help: "Instances that wait for a pass.",
      labelNames: ["definition"],
      registers,
      collect() {
        this.reset();
        for (const { definition, queueLength } of statistics() ?? []) this.set({ definition }, queueLength);
      },
    });
    const passes = new Counter({
      name: "slipway_kinds_passes_total",
      help: "Passes over instances, by the reason of their outcome.",
      labelNames: ["definition", "reason"],
      registers,
    });
    const durations = new Histogram({
      name: "slipway_kinds_pass_duration_seconds",
      help: "How long a pass over one instance takes.",
      labelNames: ["definition"],
      registers,
    });
    const errors = new Counter({
      name: "slipway_kinds_pass_errors_total",
      help: "Passes over a definition or its instances that threw, and wrote no status.",
      labelNames: ["definition"],
      registers,
    });
    this.onError = (definition) => errors.inc({ definition });
    this.onPass = (definition, reason, seconds) => {
      passes.inc({ definition, reason });
      durations.observe({ definition }, seconds);
    };
  }
}
