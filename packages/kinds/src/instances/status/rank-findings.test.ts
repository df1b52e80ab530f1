import { expect, test } from "vitest";
import type { Finding } from "../../record/findings.ts";
import { unwatchedFinding } from "../timing.ts";
import { rankFindings, showsOwnStatus } from "./rank-findings.ts";

const child = { group: "", version: "v1", kind: "Service", namespace: "n", name: "a" };
const samples: Record<string, Finding> = {
  paused: { reason: "Paused" },
  waits: { reason: "ChildNotReady", message: "starting", recheckMs: 5 },
  failed: { reason: "ChildFailed", message: "crashed." },
  needs: { reason: "ValueNeeded", message: "waiting for a host" },
  missingKind: { reason: "KindNotServed", message: "no CRD" },
  refused: { reason: "ApplyFailed", message: "full", fault: "quota" },
  hook: { reason: "HookRunning", event: "pre-upgrade", message: "Job/a" },
  hookFailed: { reason: "HookFailed", event: "pre-upgrade", message: "Job/a", retry: "retry" },
  adopts: { reason: "Adopting", child },
  disk: { reason: "GrowthForbidden" },
  differs: { reason: "ChildDiffers", child, message: "small" },
  kept: { reason: "Kept", child },
  pulls: { reason: "ChildNotReady", message: "web-1: ImagePullBackOff", podReason: "ImagePullBackOff" },
  alsoPulls: { reason: "PodTrouble", child, message: "api-1: ErrImagePull: not found", podReason: "ErrImagePull" },
  unplaced: { reason: "PodTrouble", child, message: "db-0: Unschedulable" },
  unwatched: unwatchedFinding,
};
const findingsOf = (names: string) => names.split(" ").flatMap((name) => samples[name] ?? []);

test.for([
  ["", "ready Ready: All children are ready"],
  ["kept unwatched differs", "ready Ready: All children are ready. Service/n/a: small. Marked to be kept: Service/n/a"],
  ["kept differs waits", "reconciling Waiting: starting"],
  ["waits late", "stalled Waiting: starting"],
  ["adopts late", "reconciling Waiting: taking over Service/n/a"],
  ["failed differs", "stalled Waiting: crashed."],
  ["waits needs", "reconciling Waiting: waiting for a host; starting"],
  ["failed needs missingKind", "stalled Waiting: no CRD"],
  ["hook refused waits differs", "stalled ApplyFailed: full"],
  ["failed hook", "reconciling Waiting: waiting for the pre-upgrade hook Job/a"],
  ["refused hookFailed", "stalled ApplyFailed: the pre-upgrade hook has failed: Job/a. To run it again: retry"],
  ["disk differs", "stalled ApplyFailed: All changes are applied, except for the size of a volume. Service/n/a: small"],
  ["refused refused refused", "stalled ApplyFailed: full. There are 2 more faults"],
  ["pulls alsoPulls", "reconciling Waiting: web-1: ImagePullBackOff. Service/n/a has the same fault"],
  ["pulls unplaced", "reconciling Waiting: web-1: ImagePullBackOff. There is 1 more fault"],
  ["waits unplaced", "reconciling Waiting: starting. Service/n/a: db-0: Unschedulable"],
  ["disk waits", "reconciling Waiting: starting"],
  ["disk disk", "stalled ApplyFailed: All changes are applied, except for the size of a volume"],
  ["paused", "paused Paused: Remove the annotation slipway/paused to resume."],
] as const)("the conditions for %j", ([names, expected]) => {
  for (const findings of [findingsOf(names), findingsOf(names).reverse()]) {
    const { state, reason, message } = rankFindings(findings, names.endsWith("late")).outcome;
    expect(`${state} ${reason}: ${message}`).toBe(expected);
  }
});

test.for([
  ["differs", { polls: false }],
  ["paused", { polls: false }],
  ["unwatched", { polls: true }],
  ["unwatched waits", { polls: true, recheckMs: 5 }],
  ["refused waits", { polls: true, recheckMs: undefined, fault: "quota" }],
] as const)("the next look after %j", ([names, expected]) => {
  expect(rankFindings(findingsOf(names))).toMatchObject(expected);
});

test("the author's status is written unless children are refused, unknown or held back by a hook", () => {
  const shown = ["", "waits differs", "failed", "not served", "disk", "hook", "hookFailed"];
  const all = [...shown, "needs", "refused", "adopts", "hook waits", "hookFailed failed"];
  expect(all.filter((names) => showsOwnStatus(findingsOf(names)))).toEqual(shown);
});
