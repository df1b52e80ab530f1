import type { ObjectRef } from "../cluster/kube-client.ts";
import type { JsonObject } from "../json/json.ts";
import { memberAt } from "../json/member-at.ts";
import type { KubernetesObject } from "../meta/object.ts";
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

export function isHook(object: JsonObject): boolean {
  return memberAt(object, "metadata", "annotations", HOOK) !== undefined;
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
export function hookWeightOf(hook: JsonObject): number {
  const [weight = ""] = listOf(hook, "helm.sh/hook-weight");
  return /^[+-]?\d+$/.test(weight) ? Number(weight) : 0;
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
