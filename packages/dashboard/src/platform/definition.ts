import type { Json } from "../api.ts";
import type { State } from "../shell/parts.tsx";

export const kindDefinitions = "/apis/kinds.slipway/v1alpha1/kinddefinitions";

/** What the conditions of a KindDefinition or an ApplicationDefinition say. */
export function healthOf({ metadata, spec, status }: Json): { state: State; label: string; message: string } {
  const find = (type: string): Json => status?.conditions?.find((each: Json) => each.type === type);
  if (spec.application !== undefined) {
    const { status: holds, message = "" } = find("Accepted") ?? {};
    if (holds === undefined) return { state: "unknown", label: "No status", message };
    return holds === "True"
      ? { state: "ready", label: "Served", message }
      : { state: "failed", label: "Refused", message };
  }
  const { status: holds, message = "", observedGeneration } = find("Ready") ?? {};
  if (observedGeneration !== metadata.generation)
    return { state: "waiting", label: "Waiting", message: "The controller has not seen the latest change yet." };
  if (holds === "True") return { state: "ready", label: "Up to date", message };
  if (find("Stalled")?.status === "True") return { state: "failed", label: "Stalled", message };
  return { state: "waiting", label: "Rolling out", message };
}
