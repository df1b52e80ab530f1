import { type KubeClient, memberAt, type ObjectRef, type RequestOptions } from "@slipway/objects";
import { hasStatusCode } from "../live/verdict.ts";
import type { Readiness } from "./readiness.ts";

const events = { group: "", version: "v1", kind: "Event" } as const;

const failureReasons: ReadonlySet<unknown> = new Set([
  "BackoffLimitExceeded",
  "DeadlineExceeded",
  "FailedIndexes",
  "MaxFailedIndexesExceeded",
  "PodFailurePolicy",
]);

export const cleanedUp: Readiness = { state: "ready", message: "Job has completed and was cleaned up" };

/** How a Job that is gone has ended, if its events still tell. Clusters keep them for about an hour. */
export async function outcomeFromEvents(
  { namespace }: ObjectRef,
  uid: string | undefined,
  client: Pick<KubeClient, "list">,
  { signal }: RequestOptions,
): Promise<Readiness | undefined> {
  try {
    const { items } = await client.list(events, { namespace, fieldSelector: `involvedObject.uid=${uid}`, signal });
    const own = items.filter((event) => memberAt(event, "involvedObject", "uid") === uid);
    const failure = own.find(({ reason }) => failureReasons.has(reason));
    if (failure !== undefined) return { state: "failed", message: `Job Failed. ${failure.reason}: ${failure.message}` };
    return own.some(({ reason }) => reason === "Completed") ? cleanedUp : undefined;
  } catch (error) {
    if (hasStatusCode(error, 403)) return undefined;
    throw error;
  }
}
