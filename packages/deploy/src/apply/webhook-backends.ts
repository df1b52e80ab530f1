import { formatReference, isJsonObject, memberAt } from "@slipway/objects";
import type { Target } from "../model/target.ts";

/** If `message` is about an unreachable webhook that the set itself runs, appends the workload behind it. */
export function nameWebhookBackend(message: string, targets: readonly Target[]): string {
  const [, name, namespace] = /webhook.*https:\/\/([\w-]+)\.([\w-]+)\.svc\b/.exec(message) ?? [];
  const neighbours = targets.filter(({ ref }) => ref.namespace === namespace);
  const service = neighbours.find(({ ref }) => ref.kind === "Service" && ref.name === name);
  const selector = memberAt(service?.body, "spec", "selector");
  if (!isJsonObject(selector)) return message;
  const backend = neighbours.find(({ body }) => {
    const labels = memberAt(body, "spec", "template", "metadata", "labels");
    return isJsonObject(labels) && Object.entries(selector).every(([key, value]) => labels[key] === value);
  });
  return backend === undefined ? message : `${message} (${formatReference(backend.ref)} serves this webhook)`;
}
