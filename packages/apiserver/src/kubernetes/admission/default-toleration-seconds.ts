import { objectAt } from "@slipway/objects";
import type { AdmissionStep } from "../../generic/admission/chain.ts";
import { withTolerations } from "../validation/core/pod.ts";
import { mutatingStep } from "./mutating-step.ts";

/**
 * Lets a pod stay for five minutes on a node that is not ready or unreachable, unless it has its own tolerations.
 *
 * @see Kubernetes, the DefaultTolerationSeconds admission plugin
 */
export const defaultTolerationSeconds: AdmissionStep = mutatingStep({
  "/pods": (pod) => ({ ...pod, spec: withTolerations(objectAt(pod, "spec")) }),
});
