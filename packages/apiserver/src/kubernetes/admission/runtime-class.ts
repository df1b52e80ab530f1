import {
  goQuote,
  type JsonObject,
  jsonEquals,
  type KubernetesObject,
  objectAt,
  objectsAt,
  textMapAt,
  valueAt,
} from "@slipway/objects";
import { type AdmissionStep, type Review, refusal } from "../../generic/admission/chain.ts";
import { semanticEquals } from "../../generic/go/semantic-equals.ts";
import { type ClassReader, findClass } from "./classes.ts";
import { mutatingStep } from "./mutating-step.ts";

/**
 * Gives a new pod the overhead and the scheduling constraints of its RuntimeClass.
 *
 * @see Kubernetes, the RuntimeClass admission plugin
 */
export function runtimeClass(classes: ClassReader): AdmissionStep {
  return {
    ...mutatingStep({ "/pods": (pod, review) => withRuntime(pod, review, classes) }),
    async validate(_caller, review) {
      const { kind, operation, object } = review;
      if (kind.group === "" && kind.names.kind === "Pod" && operation === "CREATE" && object !== undefined) {
        refuseLooseOverhead(object, review);
      }
    },
  };
}

function refuseLooseOverhead({ spec }: KubernetesObject, review: Review): void {
  if (valueAt(spec, "overhead") === undefined || valueAt(spec, "runtimeClassName") !== undefined) return;
  throw refusal(review, "pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead");
}

async function withRuntime(pod: KubernetesObject, review: Review, classes: ClassReader): Promise<KubernetesObject> {
  if (review.operation !== "CREATE") return pod;
  const name = valueAt(pod, "spec", "runtimeClassName");
  const overhead = valueAt(pod, "spec", "overhead");
  if (typeof name !== "string") return pod;
  const runtime = await findClass(classes, "RuntimeClass", name);
  if (runtime === undefined) throw refusal(review, `pod rejected: RuntimeClass ${goQuote(name)} not found`);
  const fixed = valueAt(runtime, "overhead", "podFixed");
  if (overhead !== undefined && !semanticEquals(overhead, fixed, "Quantity")) {
    throw refusal(review, "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead");
  }
  const own = textMapAt(pod, "spec", "nodeSelector");
  const wanted = textMapAt(runtime, "scheduling", "nodeSelector");
  for (const [key, value] of Object.entries(wanted)) {
    if (own[key] === undefined || own[key] === value) continue;
    const place = `nodeSelector[${key}]`;
    throw refusal(review, `conflict: runtimeClass.scheduling.${place} = ${value}; pod.spec.${place} = ${own[key]}`);
  }
  const present = objectsAt(pod, "spec", "tolerations");
  const added = objectsAt(runtime, "scheduling", "tolerations").filter(
    (toleration) => !present.some((other) => jsonEquals(other, toleration)),
  );
  const selector = { ...own, ...wanted };
  const spec: JsonObject = {
    ...objectAt(pod, "spec"),
    ...(fixed === undefined ? {} : { overhead: fixed }),
    ...(Object.keys(selector).length === 0 ? {} : { nodeSelector: selector }),
    ...(present.length + added.length === 0 ? {} : { tolerations: [...present, ...added] }),
  };
  return { ...pod, spec };
}
