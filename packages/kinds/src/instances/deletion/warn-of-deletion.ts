import type { KubernetesObject } from "@slipway/objects";
import { formatKey } from "../../definition/names.ts";
import type { InstancePass } from "../instance-pass.ts";

/** Leaves an Event about a deletion, and a log line, because a terminating namespace takes no Event. */
export async function warnOfDeletion(
  reason: "HookSkipped" | "LeftBehind",
  message: string,
  { instance, kind }: InstancePass,
  about: KubernetesObject = instance,
): Promise<void> {
  kind.options.host.logError(`${instance.kind} ${formatKey(instance.metadata)}`, message);
  await kind.recordEvent(about, "Warning", reason, message);
}
