import type { KubernetesObject } from "@slipway/objects";
import { admitDeletion, type Review, type AdmissionStep as Step } from "../generic/admission/chain.ts";
import * as namespaces from "../generic/admission/namespace-lifecycle.ts";
import { kindOf } from "./kind-of.ts";
import type { Resource } from "./resource.ts";
import { callerOf, resourceOf } from "./resource-of.ts";
import type { RequestContext } from "./rest.ts";

/** @deprecated Use `Review`. */
export interface AdmissionAttributes {
  readonly operation: "CREATE" | "UPDATE" | "DELETE";
  readonly resource: Resource;
  readonly subresource: string;
  readonly namespace: string;
  readonly name: string;
  readonly object: KubernetesObject | undefined;
  readonly oldObject: KubernetesObject | undefined;
  readonly dryRun: boolean;
}

/** @deprecated Use an object with a `validate` method. */
type AdmissionFunction = (context: RequestContext, attributes: AdmissionAttributes) => Promise<void>;

/** A step that can be used in both forms. */
export type CallableStep = Step & AdmissionFunction;

/** An admission plugin: an object with `mutate` or `validate`. A function, which is deprecated, runs as `validate`. */
export type AdmissionStep = Step | CallableStep;

export function callable(step: AdmissionStep): CallableStep {
  if (typeof step !== "function") {
    const run: AdmissionFunction = (context, attributes) =>
      admitDeletion([step], callerOf(context), reviewOf(attributes));
    const { mutate, validate } = step;
    return Object.assign(run, mutate && { mutate: mutate.bind(step) }, validate && { validate: validate.bind(step) });
  }
  if (step.mutate !== undefined || step.validate !== undefined) return step;
  const run: AdmissionFunction = (context, attributes) => step(context, attributes);
  return Object.assign(run, { validate: (caller, review) => step(caller, attributesOf(review)) } satisfies Step);
}

function attributesOf({
  operation,
  kind,
  subresource,
  namespace,
  name,
  object,
  oldObject,
  how,
}: Review): AdmissionAttributes {
  return {
    // Kubernetes authorizes a connection as a create, too.
    operation: operation === "CONNECT" ? "CREATE" : operation,
    resource: resourceOf(kind),
    subresource,
    namespace,
    // A review has no name when a collection is deleted. A function that protects an object by name needs it.
    name: name === "" ? (oldObject?.metadata.name ?? "") : name,
    object,
    oldObject,
    dryRun: how.dryRun,
  };
}

function reviewOf({ resource, dryRun, ...attributes }: AdmissionAttributes): Review {
  return { ...attributes, kind: kindOf(resource), how: { dryRun, fieldManager: "" } };
}

/** Blocks creating objects in a missing or terminating namespace, and deleting protected namespaces. */
export function namespaceLifecycle(findNamespace: namespaces.FindNamespace): CallableStep {
  return callable(namespaces.namespaceLifecycle(findNamespace));
}
