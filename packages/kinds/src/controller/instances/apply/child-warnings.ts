/** The ways in which an applied child differs from what was rendered: the sizes of volumes, and fields that others hold. */

import type { Change } from "@slipway/deploy";
import { growClaims, isResized, notesOn, type SharedField, valueAtPath } from "@slipway/deploy/engine";
import { formatReference, type KubeClient, type KubernetesObject, type ObjectKey } from "@slipway/objects";
import type { ChildEntry } from "./applied-values.ts";
import { claimRightsAdvice, listingWith } from "./examine-child.ts";
import type { ReconcileOptions } from "./options.ts";

export interface ChildWarnings {
  /** Sentences about what stays different from the render, although the children are applied. @default none */
  readonly warnings?: readonly string[] | undefined;
  /** Whether a claim still has to grow. No watch tells when it can. @default false */
  readonly awaitsGrowth?: boolean | undefined;
  /** Whether a claim template has a new size that the parent has no right to give to the claims. @default false */
  readonly mayNotGrow?: boolean | undefined;
}

/**
 * Grows the claims of the applied children, and collects their warnings.
 *
 * @param entries the records of the children that the pass has found or left in their wanted state
 */
export async function growAndWarn(
  changes: readonly Change[],
  entries: ReadonlyMap<ObjectKey, ChildEntry>,
  client: KubeClient,
  { reader, signal }: ReconcileOptions,
): Promise<ChildWarnings> {
  const warnings: string[] = [];
  let [awaitsGrowth, mayNotGrow] = [false, false];
  for (const { target, claims, sizeNotes } of changes) {
    const entry = entries.get(target.key);
    if (entry === undefined) continue;
    const grown = claims?.grows
      ? await growClaims(claims.wanted, {
          client: { ...client, list: listingWith(reader, client) },
          signal,
          claimRightsAdvice,
        })
      : undefined;
    awaitsGrowth ||= (grown ?? claims)?.isPending === true;
    const notes = notesOn({ sizeNotes: grown?.notes ?? sizeNotes, sharedFields: entry.sharedFields });
    mayNotGrow ||=
      claims !== undefined && isResized(claims.wanted) && notes.some((note) => note.endsWith(claimRightsAdvice));
    warnings.push(...notes.map((note) => `${formatReference(target.ref)}: ${note}`));
  }
  return { warnings, awaitsGrowth, mayNotGrow };
}

/** Keeps the status of a parent small. */
const maxSharedFields = 5;

/** The shared fields to record. After the apply only the record shows that they were the parent's, so it keeps them while they stay. */
export function sharedFieldsAfter(
  { target, sharedFields = [] }: Change,
  live: KubernetesObject,
  previous: ChildEntry | undefined,
): readonly SharedField[] | undefined {
  const fields = [...sharedFields, ...(previous?.sharedFields ?? [])].filter(
    ({ path }) => valueAtPath(live, path) !== undefined && valueAtPath(target.body, path) === undefined,
  );
  return fields.length === 0 ? undefined : fields.slice(0, maxSharedFields);
}
