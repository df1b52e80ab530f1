import { ApiObject, type Chart } from "@slipway/core";

const hookEvents = ["pre-install", "post-install", "pre-upgrade", "post-upgrade", "pre-delete", "post-delete"] as const;

type HookEvent = (typeof hookEvents)[number];

/**
 * Makes an object, usually a Job, a step in an instance's life instead of a child. It sets Helm's annotation `helm.sh/hook`,
 * and Helm's annotations for weights and delete policies work too. Kubernetes may run a pod twice, so a hook must be idempotent.
 *
 * @example
 * hook(seed, "post-install"); // once in an instance's life
 * hook(migration, "pre-install", "pre-upgrade");
 * hook(backup, "pre-delete");
 */
export function hook(object: Chart["node"]["root"], ...events: readonly [HookEvent, ...HookEvent[]]): void {
  if (object?.node === undefined || events.length === 0) {
    throw new Error('hook takes a construct and its events, such as hook(job, "post-install").');
  }
  for (const event of events) {
    if (hookEvents.includes(event)) continue;
    throw new Error(`hook knows no event ${JSON.stringify(event)}. Use one of ${hookEvents.join(", ")}.`);
  }
  const { metadata } = ApiObject.of(object);
  const earlier: string[] = metadata.toJson().annotations?.["helm.sh/hook"]?.split(",") ?? [];
  metadata.addAnnotation("helm.sh/hook", [...new Set([...earlier, ...events])].join(","));
}
