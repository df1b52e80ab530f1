import { type CachedClient, hasReason } from "@slipway/controller";
import type { KubernetesObject } from "@slipway/objects";
import {
  declarationOfRevision,
  declarationOfSpec,
  declaredAnnotation,
  formatDeclaration,
  type RevisionDeclaration,
} from "../../definition/declared.ts";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import { droppedRights, unionOfRights } from "../../definition/rights.ts";
import { nameOfDefinition } from "../../release/stored/links.ts";
import { storedRevisions } from "../revisions.ts";

/** The stored revisions to which kube-apiserver has refused a patch, as it does for some that earlier versions have created. */
const unpatchable = new WeakSet<KubernetesObject>();

/**
 * Notes what a definition declares on the revisions that a version before 0.3 has stored, and on its own if it was
 * patched.
 * @param own the revision of the definition's code, which is accepted
 */
export async function backfillDeclarations(
  definition: KindDefinition,
  own: string,
  cluster: CachedClient,
): Promise<void> {
  const now = declarationOfSpec(definition.spec);
  for (const stored of storedRevisions(nameOfDefinition(definition), cluster)) {
    const { name, annotations } = stored.metadata;
    const [text, before] = [annotations?.[declaredAnnotation], declarationOfRevision(stored)];
    if (unpatchable.has(stored) || (text !== undefined && (name !== own || before === undefined))) continue;
    // The same code may still need what a patch has taken away.
    const rights =
      before && droppedRights(now.rights, before.rights).length === 0
        ? before.rights
        : unionOfRights(before?.rights ?? now.rights, now.rights);
    const declared: RevisionDeclaration = name === own ? { ...now, rights } : { rights };
    if (formatDeclaration(declared) === text) continue;
    const value = { ...annotations, [declaredAnnotation]: formatDeclaration(declared) };
    await cluster
      .patch(stored, [{ op: "add", path: "/metadata/annotations", value }])
      .catch((error: unknown) => (hasReason(error, "Invalid") ? unpatchable.add(stored) : Promise.reject(error)));
  }
}
