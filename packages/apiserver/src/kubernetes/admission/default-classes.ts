import {
  compareQuantities,
  goQuote,
  type JsonObject,
  jsonEquals,
  type KubeClient,
  type KubernetesObject,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  textMapAt,
  valueAt,
  withValueAt,
} from "@slipway/objects";
import { type AdmissionStep, type Review, refusal } from "../../generic/admission/chain.ts";
import { semanticEquals } from "../../generic/go/semantic-equals.ts";
import { storageClassOf } from "../validation/claim-checks.ts";
import { withTolerations } from "../validation/pod-rules.ts";
import { quantityOf } from "../validation/resource-checks.ts";
import { systemPriorities } from "../validation/system-priorities.ts";

/** Admission for priority, runtime, storage and ingress classes. Objects without a class get the default one. */

export type ClassReader = Pick<KubeClient, "get" | "list">;

const kinds = {
  PriorityClass: { group: "scheduling.k8s.io", version: "v1", kind: "PriorityClass" },
  RuntimeClass: { group: "node.k8s.io", version: "v1", kind: "RuntimeClass" },
  StorageClass: { group: "storage.k8s.io", version: "v1", kind: "StorageClass" },
  IngressClass: { group: "networking.k8s.io", version: "v1", kind: "IngressClass" },
} as const;
type ClassKind = keyof typeof kinds;

type Settle = (object: KubernetesObject, review: Review, classes: ClassReader) => Promise<KubernetesObject>;

const settles: Readonly<Record<string, Settle>> = {
  "/pods": async (pod, review, classes) => withRuntime(await withPriority(pod, review, classes), review, classes),
  "/persistentvolumeclaims": withStorageClass,
  "networking.k8s.io/ingresses": withIngressClass,
  "scheduling.k8s.io/priorityclasses": refuseSecondDefault,
};

/**
 * @see Kubernetes, the admission plugins Priority, DefaultTolerationSeconds, RuntimeClass, DefaultStorageClass,
 *   DefaultIngressClass and PersistentVolumeClaimResize
 */
export function classDefaults(classes: ClassReader): AdmissionStep {
  return {
    async mutate(_caller, review) {
      const { kind, subresource, object } = review;
      if (object === undefined || subresource !== "") return undefined;
      return settles[`${kind.group}/${kind.names.plural}`]?.(object, review, classes);
    },
    async validate(_caller, review) {
      const { kind, operation, subresource, object } = review;
      if (kind.group === "" && kind.names.kind === "Pod" && operation === "CREATE" && object !== undefined) {
        refuseLooseOverhead(object, review);
      }
      const isClaim = kind.group === "" && kind.names.kind === "PersistentVolumeClaim" && subresource === "";
      if (isClaim && operation === "UPDATE" && object !== undefined) await requireExpansion(object, review, classes);
    },
  };
}

const find = (classes: ClassReader, kind: ClassKind, name: string): Promise<KubernetesObject | undefined> =>
  classes.get({ ...kinds[kind], namespace: "", name });

/** The newest class that is marked as default, or the first by name if several are equally old. */
async function marked(
  classes: ClassReader,
  kind: ClassKind,
  isMarked: (object: KubernetesObject) => boolean,
): Promise<KubernetesObject | undefined> {
  const { items } = await classes.list(kinds[kind]);
  const age = ({ metadata }: KubernetesObject): string => metadata.creationTimestamp ?? "";
  const byAge = (a: KubernetesObject, b: KubernetesObject): number => (age(a) > age(b) ? -1 : age(a) < age(b) ? 1 : 0);
  return items.filter(isMarked).toSorted(byAge)[0];
}

const isGlobalDefault = ({ globalDefault }: KubernetesObject): boolean => globalDefault === true;

const isMarkedBy =
  (...marks: readonly string[]) =>
  ({ metadata: { annotations = {} } }: KubernetesObject): boolean =>
    marks.some((mark) => annotations[mark] === "true");

async function withPriority(pod: KubernetesObject, review: Review, classes: ClassReader): Promise<KubernetesObject> {
  if (review.operation !== "CREATE") {
    const { priority, preemptionPolicy } = objectAt(review.oldObject, "spec");
    return { ...pod, spec: withTolerations({ priority, preemptionPolicy, ...objectAt(pod, "spec") }) };
  }
  const name = textAt(pod, "spec", "priorityClassName");
  const found =
    name === "" ? await marked(classes, "PriorityClass", isGlobalDefault) : await find(classes, "PriorityClass", name);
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
  const spec = withTolerations({ ...objectAt(pod, "spec"), priority, preemptionPolicy: policy });
  return { ...pod, spec: className === undefined ? spec : { ...spec, priorityClassName: className } };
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
  const runtime = await find(classes, "RuntimeClass", name);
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

const storageMarks = [
  "storageclass.kubernetes.io/is-default-class",
  "storageclass.beta.kubernetes.io/is-default-class",
] as const;

async function withStorageClass(
  claim: KubernetesObject,
  { operation }: Review,
  classes: ClassReader,
): Promise<KubernetesObject> {
  if (operation !== "CREATE" || storageClassOf(claim) !== undefined) return claim;
  const found = await marked(classes, "StorageClass", isMarkedBy(...storageMarks));
  if (found === undefined) return claim;
  return withValueAt(claim, ["spec", "storageClassName"], found.metadata.name) as KubernetesObject;
}

async function requireExpansion(claim: KubernetesObject, review: Review, classes: ClassReader): Promise<void> {
  const sizeOf = (of: KubernetesObject | undefined) =>
    quantityOf(valueAt(of, "spec", "resources", "requests", "storage"));
  if (compareQuantities(sizeOf(claim), sizeOf(review.oldObject)) <= 0) return;
  if (textAt(review.oldObject, "status", "phase") !== "Bound") {
    throw refusal(review, "Only bound persistent volume claims can be expanded");
  }
  const className = storageClassOf(claim) ?? "";
  const found = className === "" ? undefined : await find(classes, "StorageClass", className);
  if (found?.allowVolumeExpansion === true) return;
  throw refusal(
    review,
    "only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize",
  );
}

async function withIngressClass(
  ingress: KubernetesObject,
  { operation }: Review,
  classes: ClassReader,
): Promise<KubernetesObject> {
  const isNamed =
    valueAt(ingress, "spec", "ingressClassName") !== undefined ||
    ingress.metadata.annotations?.["kubernetes.io/ingress.class"] !== undefined;
  if (operation !== "CREATE" || isNamed) return ingress;
  const found = await marked(classes, "IngressClass", isMarkedBy("ingressclass.kubernetes.io/is-default-class"));
  if (found === undefined) return ingress;
  return withValueAt(ingress, ["spec", "ingressClassName"], found.metadata.name) as KubernetesObject;
}

async function refuseSecondDefault(
  priority: KubernetesObject,
  review: Review,
  classes: ClassReader,
): Promise<KubernetesObject> {
  if (!isGlobalDefault(priority)) return priority;
  const found = await marked(classes, "PriorityClass", isGlobalDefault);
  if (found === undefined || (review.operation === "UPDATE" && found.metadata.name === review.name)) return priority;
  const why = `PriorityClass ${found.metadata.name} is already marked as default. Only one default can exist`;
  throw refusal(review, why);
}
