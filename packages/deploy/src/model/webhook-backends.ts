import { formatReference } from "@slipway/objects";
import { isService } from "@slipway/objects/facts";
import type { Target } from "./target.ts";
import { backendsOf } from "./workloads.ts";

/** If `message` is about an unreachable webhook that the set itself runs, returns the workload behind it. */
export function findWebhookBackend(message: string, targets: readonly Target[]): Target | undefined {
  const [, name, namespace] = /webhook.*https:\/\/([\w-]+)\.([\w-]+)\.svc\b/.exec(message) ?? [];
  const service = targets.find(({ ref }) => isService(ref) && ref.namespace === namespace && ref.name === name);
  return service && backendsOf(service, targets)[0];
}

/** Appends the workload that {@link findWebhookBackend} finds. */
export function nameWebhookBackend(message: string, targets: readonly Target[]): string {
  const backend = findWebhookBackend(message, targets);
  return backend === undefined ? message : `${message} (${formatReference(backend.ref)} serves this webhook)`;
}
