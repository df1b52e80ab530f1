/** Stores a person's decision on a definition, together with its entry for the history. Each write rejects with a conflict if the definition has changed. */
import type { JsonObject, JsonPatchOperation, KubeClient, KubernetesObject, RequestOptions } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { hasStatusCode } from "@slipway/objects/facts";
import { type DefinitionStatus, type RolloutStatus, withdrawnAnnotation } from "../definition/definition-status.ts";
import {
  formatHistory,
  formatUndoneAnnotation,
  type HistoryEntry,
  type HistoryStamp,
  historyEntriesOf,
  undoneAnnotation,
} from "../definition/history.ts";
import { withOutdatedGate } from "../release/stored/rollout-status.ts";
import type { WaitOptions } from "./await-controller.ts";

export const decisionFieldManager = "slipway-kinds";

export interface DecisionOptions extends RequestOptions {
  /** Who has decided and when, for the kind's history. @default the decision is not recorded */
  readonly origin?: HistoryStamp | undefined;
}

export function historyStampOf({ now, user }: Pick<WaitOptions, "now" | "user">): HistoryStamp {
  return { time: now().toISOString(), user };
}

export function writeRollout(
  definition: KubernetesObject,
  status: RolloutStatus,
  entry: HistoryEntry | undefined,
  client: KubeClient,
  signal: AbortSignal | undefined,
): Promise<KubernetesObject> {
  const rollout = withOutdatedGate(status);
  const write = (history?: JsonObject): Promise<KubernetesObject> =>
    patchDefinitionStatus(definition, { rollout, history }, client, signal);
  if (entry === undefined) return write();
  return write(formatHistory(definition, [...historyEntriesOf(definition), entry])).catch(ifRefused(write));
}

export function writeWithdrawnRevisions(
  definition: KubernetesObject,
  withdrawn: readonly string[],
  entry: HistoryEntry | undefined,
  client: KubeClient,
  signal: AbortSignal | undefined,
): Promise<KubernetesObject> {
  const write = (more = {}): Promise<KubernetesObject> => {
    const value = { ...definition.metadata.annotations, [withdrawnAnnotation]: withdrawn.join(","), ...more };
    const operations = [unchanged(definition), { op: "add", path: "/metadata/annotations", value } as const];
    return client.patch(refOf(definition), operations, { fieldManager: decisionFieldManager, signal });
  };
  if (entry === undefined) return write();
  return write({ [undoneAnnotation]: formatUndoneAnnotation(entry) }).catch(ifRefused(write));
}

/** For `catch`: writes a decision without its entry, which a policy or the definition's size may forbid. etcd refuses a size with a 500. */
function ifRefused(alone: () => Promise<KubernetesObject>): (error: unknown) => Promise<KubernetesObject> {
  return (error) =>
    [400, 403, 413, 422, 500].some((code) => hasStatusCode(error, code)) ? alone() : Promise.reject(error);
}

export function patchDefinitionStatus(
  definition: KubernetesObject,
  fields: Pick<DefinitionStatus, "rollout" | "history">,
  client: KubeClient,
  signal: AbortSignal | undefined,
): Promise<KubernetesObject> {
  const operations = Object.entries(fields).flatMap(([name, value]): readonly JsonPatchOperation[] =>
    value === undefined ? [] : [{ op: "add", path: `/status/${name}`, value }],
  );
  const ref = { ...refOf(definition), subresource: "status" };
  return client.patch(ref, [unchanged(definition), ...operations], { fieldManager: decisionFieldManager, signal });
}

function unchanged({ metadata }: KubernetesObject): JsonPatchOperation {
  return { op: "replace", path: "/metadata/resourceVersion", value: metadata.resourceVersion ?? "" };
}
