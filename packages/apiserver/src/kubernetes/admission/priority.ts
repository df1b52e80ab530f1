import { type KubernetesObject, numberAt, objectAt, textAt, valueAt } from "@slipway/objects";
import { type AdmissionStep, type Review, refusal } from "../../generic/admission/chain.ts";
import { systemPriorities } from "../validation/scheduling.ts";
import { type ClassReader, defaultClass, findClass } from "./classes.ts";
import { mutatingStep } from "./mutating-step.ts";

/**
 * Gives a pod the priority of its class or of the default class, and allows only one default class.
 *
 * @see Kubernetes, the Priority admission plugin
 */
export function podPriority(classes: ClassReader): AdmissionStep {
  return mutatingStep({
    "/pods": (pod, review) => withPriority(pod, review, classes),
    "scheduling.k8s.io/priorityclasses": (object, review) => refuseSecondDefault(object, review, classes),
  });
}

const isGlobalDefault = ({ globalDefault }: KubernetesObject): boolean => globalDefault === true;

async function withPriority(pod: KubernetesObject, review: Review, classes: ClassReader): Promise<KubernetesObject> {
  if (review.operation !== "CREATE") {
    const { priority, preemptionPolicy } = objectAt(review.oldObject, "spec");
    return { ...pod, spec: { priority, preemptionPolicy, ...objectAt(pod, "spec") } };
  }
  const name = textAt(pod, "spec", "priorityClassName");
  const found =
    name === ""
      ? await defaultClass(classes, "PriorityClass", isGlobalDefault)
      : await findClass(classes, "PriorityClass", name);
  const value = numberAt(found, "value") ?? systemPriorities.get(name)?.value;
  if (name !== "" && value === undefined) throw refusal(review, `no PriorityClass with name ${name} was found`);
  const priority = value ?? 0;
  const given = numberAt(pod, "spec", "priority") ?? priority;
  const computed = "must not be provided in pod spec; priority admission controller computed";
  if (given !== priority) {
    throw refusal(
      review,
      `the integer value of priority (${given}) ${computed} ${priority} from the given PriorityClass name`,
    );
  }
  const policy = textAt(found, "preemptionPolicy") || "PreemptLowerPriority";
  const givenPolicy = valueAt(pod, "spec", "preemptionPolicy") ?? policy;
  if (givenPolicy !== policy) {
    throw refusal(
      review,
      `the string value of PreemptionPolicy (${givenPolicy}) ${computed} ${policy} from the given PriorityClass name`,
    );
  }
  const className = name || found?.metadata.name;
  const spec = { ...objectAt(pod, "spec"), priority, preemptionPolicy: policy };
  return { ...pod, spec: className === undefined ? spec : { ...spec, priorityClassName: className } };
}

async function refuseSecondDefault(
  priority: KubernetesObject,
  review: Review,
  classes: ClassReader,
): Promise<KubernetesObject> {
  if (!isGlobalDefault(priority)) return priority;
  const found = await defaultClass(classes, "PriorityClass", isGlobalDefault);
  if (found === undefined || (review.operation === "UPDATE" && found.metadata.name === review.name)) return priority;
  const why = `PriorityClass ${found.metadata.name} is already marked as default. Only one default can exist`;
  throw refusal(review, why);
}
