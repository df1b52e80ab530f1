import { conditionOf, type KubernetesObject } from "@slipway/objects";
import { reconciling } from "../../definition/outcome.ts";
import { briefFaultMs } from "../timing.ts";
import type { RankedFindings } from "./rank-findings.ts";

/** Lets an instance wait, instead of stalling, while a fault may still pass. */
export class FaultTimer {
  #present: { readonly fault: RankedFindings["fault"]; readonly sinceMs: number } | undefined;

  /**
   * Makes a wait of a stall whose fault has not lasted long yet.
   * @param reported the instance, if its status is about the same spec and revision as `report`
   * @param deadlineMs how long an outage may last
   */
  soften(
    report: RankedFindings,
    reported: KubernetesObject | undefined,
    nowMs: number,
    deadlineMs: number,
  ): RankedFindings {
    const before = reported === undefined ? undefined : this.#present;
    const fault = report.fault === "quota" && before?.fault === "swap" ? "swap" : report.fault;
    this.#present = fault && { fault, sinceMs: before?.fault === fault ? before.sinceMs : nowMs };
    if (this.#present === undefined || fault === "quota") return report;
    const stall = conditionOf(reported, "Stalled");
    const lastedMs = nowMs - this.#present.sinceMs;
    const isLasting = lastedMs >= (fault === "outage" ? deadlineMs : briefFaultMs);
    if (isLasting || (stall?.status === "True" && stall.reason === report.outcome.reason)) return report;
    const outcome = reconciling("Waiting", report.outcome.message);
    return { ...report, outcome, recheckMs: Math.max(lastedMs / 2, 500) };
  }
}
