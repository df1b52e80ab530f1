import type { Difference, KubernetesObject } from "@slipway/objects";
import { growClaims } from "../live/grow-claims.ts";
import type { Effects } from "../model/change.ts";
import type { Target } from "../model/target.ts";
import { isResized, wantedClaimsOf } from "../model/volume-growth.ts";
import type { ExamineContext } from "./examine-context.ts";

/**
 * Dry-runs the growth of a StatefulSet's claims. Each claim that would grow is one of the `differences`.
 *
 * @param applied the object as it is stored once the target has been applied
 */
export async function examineClaims(
  { body }: Target,
  applied: KubernetesObject,
  context: ExamineContext,
): Promise<{ readonly differences: readonly Difference[]; readonly effects?: Effects }> {
  const wanted = wantedClaimsOf(body, applied);
  if (wanted === undefined || context.newNamespaces.has(wanted.namespace)) return { differences: [] };
  const { growths, notes, isPending } = await growClaims(wanted, { ...context, dryRun: true });
  const differences = growths.map(
    ({ claim, from, to }): Difference => ({
      change: "changed",
      path: `storage of the claim ${claim.metadata.name}`,
      before: from,
      after: to,
    }),
  );
  if (!isResized(wanted) && growths.length + notes.length === 0) return { differences };
  return { differences, effects: { claims: { wanted, grows: growths.length > 0, isPending }, sizeNotes: notes } };
}
