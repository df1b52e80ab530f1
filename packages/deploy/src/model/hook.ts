import {
  type Compiled,
  type JsonObject,
  type KubernetesObject,
  memberAt,
  type ObjectRef,
  type PropagationPolicy,
  textsAt,
} from "@slipway/objects";
import type { Target } from "./target.ts";
import { isJob } from "./workloads.ts";

const HOOK = "helm.sh/hook";

const hookEvents = [
  "pre-install",
  "pre-upgrade",
  "pre-rollback",
  "pre-delete",
  "post-install",
  "post-upgrade",
  "post-rollback",
  "post-delete",
] as const;

export type HookEvent = (typeof hookEvents)[number];

/** One run of a Helm hook. A hook is not a member of the set: only its delete policies remove its object. */
export interface HookStep {
  readonly event: HookEvent;
  readonly target: Target;
  readonly weight: number;
  /** When its object is deleted: `before-hook-creation`, `hook-succeeded` or `hook-failed`. */
  readonly deletePolicies: readonly string[];
  /** Why it cannot run. Nothing is changed then. */
  readonly obstacle?: string | undefined;
}

export function isHook(object: JsonObject): boolean {
  return memberAt(object, "metadata", "annotations", HOOK) !== undefined;
}

/** Programs list their hooks apart, and manifests have them among the objects. Returns an input in the second form. */
export function withHooks(compiled: readonly Compiled[]): readonly Compiled[] {
  return [...compiled, ...[...new Set(compiled.map(({ hooks }) => hooks))].flatMap((some) => some ?? [])];
}

/** The events that a hook names, including tests and those that Helm does not know. */
export function eventsOf(object: JsonObject): readonly string[] {
  return listOf(object, HOOK);
}

export function isHookEvent(name: unknown): name is HookEvent {
  return hookEvents.some((event) => event === name);
}

export function isBefore(event: HookEvent): boolean {
  return event.startsWith("pre-");
}

export function isForUpgrade(object: JsonObject): boolean {
  return eventsOf(object).some((event) => event.endsWith("-upgrade"));
}

export function runsToEnd(ref: ObjectRef): boolean {
  return isJob(ref) || (ref.group === "" && ref.kind === "Pod");
}

/** Helm leaves out a hook with an event that it does not know, whatever its other events are. */
export function whyUnusable(events: readonly string[]): string | undefined {
  const unknown = events.find((event) => !isHookEvent(event) && event !== "test" && event !== "test-success");
  if (unknown !== undefined || events.length === 0) return `Helm knows no hook ${JSON.stringify(unknown ?? "")}`;
  return events.some(isHookEvent) ? undefined : "it is a test of a Helm chart";
}

/** As in Helm, a weight that is not an integer counts as 0. */
export function createStep(event: HookEvent, target: Target): HookStep {
  const [weight = ""] = listOf(target.body, "helm.sh/hook-weight");
  return {
    event,
    target,
    weight: /^[+-]?\d+$/.test(weight) ? Number(weight) : 0,
    deletePolicies: deletePoliciesOf(target.body),
  };
}

export function deletePoliciesOf(hook: JsonObject): readonly string[] {
  const policies = listOf(hook, "helm.sh/hook-delete-policy");
  return policies.length > 0 ? policies : ["before-hook-creation"];
}

function listOf(object: JsonObject, annotation: string): readonly string[] {
  const names = String(memberAt(object, "metadata", "annotations", annotation) ?? "").split(",");
  return names.map((name) => name.trim().toLowerCase()).filter((name) => name !== "");
}

/** Stands for the end of a generated name until the hook runs. */
const PLACEHOLDER = "xxxxx";
/** Kubernetes shortens a longer prefix too. */
const MAX_PREFIX_LENGTH = 58;

/** Names a hook that has only `generateName`, or only the placeholder. Returns any other object as it is. */
export function withGeneratedName<Body extends JsonObject>(object: Body, suffix: string = PLACEHOLDER): Body {
  const { name, generateName } = (object.metadata ?? {}) as KubernetesObject["metadata"]; // both are checked below
  if (typeof generateName !== "string" || generateName === "") return object;
  const prefix = generateName.slice(0, MAX_PREFIX_LENGTH);
  if (name && name !== prefix + PLACEHOLDER) return object;
  return { ...object, metadata: { ...(object.metadata as JsonObject), name: prefix + suffix } };
}

/** The finalizer of a parent that has delete hooks, or a descendant with some. */
export const hooksFinalizer = "slipway/hooks";

export function hasDeleteHooks(object: KubernetesObject): boolean {
  return textsAt(object, "metadata", "finalizers").includes(hooksFinalizer);
}

/** The policy with which an object goes after its dependents. A foreground deletion would skip its `pre-delete` hooks. */
export function dependentsFirst(object: KubernetesObject): PropagationPolicy {
  return hasDeleteHooks(object) ? "Background" : "Foreground";
}
