import { type KubernetesObject, memberAt } from "@slipway/objects";
import { type ReadinessRules, readinessOf } from "./readiness.ts";

/** The rules by which a hook differs from another object: a Pod that is ready has not finished yet. */
export const hookRules: ReadinessRules = new Map([
  [
    "Pod",
    (pod: KubernetesObject) => {
      const readiness = readinessOf(pod);
      const isRunning = readiness.state === "ready" && memberAt(pod, "status", "phase") !== "Succeeded";
      return isRunning ? { state: "waiting", message: "Pod is running" } : readiness;
    },
  ],
]);
