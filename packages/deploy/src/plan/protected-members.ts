import { formatReference, type KubeClient, type RequestOptions } from "@slipway/objects";
import { hasStatusCode } from "@slipway/objects/facts";
import { isProtected } from "@slipway/objects/internal";
import { CONCURRENCY, mapBounded } from "../live/timing.ts";
import type { Removal } from "../model/change.ts";

type Options = RequestOptions & { readonly client: KubeClient };

/** Blocks the deletion of a protected member, and all other deletions too, because that member may need those objects. */
export async function blockProtected(removals: readonly Removal[], options: Options): Promise<readonly Removal[]> {
  const refusals = await mapBounded(removals, CONCURRENCY, (removal) => findRefusal(removal, options));
  const first = removals.find((_, index) => refusals[index] !== undefined);
  if (first === undefined) return removals;
  const reason = `it stays while ${formatReference(first.ref)} is protected`;
  return removals.map((each, index) =>
    each.action === "delete"
      ? { action: "blocked", ref: each.ref, reason: refusals[index] ?? reason, isForProtection: true }
      : each,
  );
}

/** Whether `blockProtected` has stopped the deletions. */
export function hasProtected(removals: readonly Removal[]): boolean {
  return removals.some((each) => each.action === "blocked" && each.isForProtection);
}

/** Asks the server, because the label protects only instances and Namespaces, and only where the policy is installed. */
async function findRefusal(removal: Removal, { client, signal }: Options): Promise<string | undefined> {
  if (removal.action !== "delete" || !isProtected(removal.live)) return undefined;
  try {
    await client.delete(removal.ref, { dryRun: true, signal });
  } catch (error) {
    if (hasStatusCode(error, 403)) return (error as Error).message.replace(/^.* denied request: /, ""); // checked
    if (!hasStatusCode(error, 404)) throw error;
  }
  return undefined;
}
