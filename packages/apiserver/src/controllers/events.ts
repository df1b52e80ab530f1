import type { Controller } from "@slipway/controller";
import { events } from "@slipway/controller/kinds";
import { textAt } from "@slipway/objects";

const timeToLiveMs = 3_600_000;

/** Deletes an Event an hour after its last write, as kube-apiserver's `--event-ttl` does. */
export const eventExpiryController: Controller = {
  name: "event-expiry",
  watches: [{ kind: events }],
  async reconcile({ namespace, name }, cluster) {
    const event = cluster.objects(events).get(namespace, name);
    if (event === undefined || event.metadata.deletionTimestamp !== undefined) return undefined;
    const { creationTimestamp, managedFields = [] } = event.metadata;
    const writes = [creationTimestamp, ...managedFields.map((entry) => textAt(entry, "time"))].map(
      (time) => Date.parse(`${time}`) || 0,
    );
    const leftMs = Math.max(...writes) + timeToLiveMs - cluster.host.now().getTime();
    if (leftMs > 0) return leftMs;
    await cluster.delete(event);
    return undefined;
  },
};
