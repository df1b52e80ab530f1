import { type Difference, formatObjectKey, type KubernetesObject } from "@slipway/objects";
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
  const all = wantedClaimsOf(body, applied);
  if (all === undefined || context.newNamespaces.has(all.namespace)) return { differences: [] };
  const start = formatObjectKey({ group: "", kind: "PersistentVolumeClaim", namespace: all.namespace, name: "" });
  const declared = [...context.desired].filter((key) => key.startsWith(start)).map((key) => key.slice(start.length));
  const wanted = { ...all, declared };
  const { growths, notes, isPending, isForbidden } = await growClaims(wanted, { ...context, dryRun: true });
  const differences = growths.map(
    ({ claim, from, to }): Difference => ({
      change: "changed",
      path: `storage of the claim ${claim.metadata.name}`,
      before: from,
      after: to,
    }),
  );
  if (!isResized(wanted) && growths.length + notes.length === 0) return { differences };
  return {
    differences,
    effects: {
      claims: { wanted, grows: growths.length > 0, isPending, ...(isForbidden && { isForbidden }) },
      sizeNotes: notes,
    },
  };
}
