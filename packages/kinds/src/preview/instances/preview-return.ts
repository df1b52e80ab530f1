/** What an undo would do to one tree. The controller decides by it, and the command prints it. */
import { type Reader, refOfChild } from "@slipway/deploy/engine";
import { formatObjectKey, type KubernetesObject, textAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { keyOf } from "@slipway/objects/facts";
import { SecretValues } from "@slipway/objects/secrets";
import { recordedChildren } from "../../record/children.ts";
import { AncestorChanges } from "./changes-above.ts";
import type { ChildChange } from "./describe-plan.ts";
import type { FindNestedKind, PreviewAttempt } from "./preview.ts";
import { previewInstance } from "./preview-instance.ts";
import { loadChildren } from "./preview-nested.ts";

export interface ReturnPreview extends PreviewAttempt {
  readonly kind: string;
}

/**
 * Previews the return of a tree's members to their earlier revisions.
 * @param returning the members that run withdrawn revisions, each after its ancestors
 * @param findNested gives each instance the revision that it has after the undo
 */
export async function previewReturn(
  returning: readonly KubernetesObject[],
  findNested: FindNestedKind,
  reader: Reader,
): Promise<readonly ReturnPreview[]> {
  const preview = async (instance: KubernetesObject, above?: AncestorChanges): Promise<ReturnPreview> => {
    const opened = await findNested(refOf(instance));
    const revision = await opened?.revisionFor(instance);
    if (opened === undefined || revision === undefined)
      throw new Error(`the revision before ${textAt(instance, "status", "revision")} is not stored`);
    const { kind, addRunningSecrets, onPlan } = opened;
    using _ = await loadChildren(instance, kind);
    return {
      kind: instance.kind,
      ...(await previewInstance(instance, revision, kind, { reader, findNested, addRunningSecrets, onPlan, above })),
    };
  };
  const previews = new Map<KubernetesObject, ReturnPreview>();
  const changes: ChildChange[] = [];
  const deleted = new Set<string>();
  for (const instance of returning) {
    // The preview of a parent covers the instances that it rewrites or deletes.
    const action = changes.find(({ ref }) => formatObjectKey(ref) === keyOf(instance))?.action;
    const goes = action === "delete" || deleted.has(keyOf(instance));
    if (goes) for (const child of recordedChildren(instance)) deleted.add(formatObjectKey(refOfChild(child)));
    if (goes || action === "change") continue;
    const found = await preview(instance);
    previews.set(instance, found);
    changes.push(...found.changes);
  }
  // Earlier code may need what the others bring back, or a name that they give up.
  for (const [instance, { failure, ...found }] of changes.length === 0 ? [] : previews) {
    if (failure === undefined) continue;
    const others = new AncestorChanges(
      { changes: [], dropped: [] },
      { asker: "undo", secrets: new SecretValues(), knowsSecrets: false },
      undefined,
    );
    others.noteWritten(changes.map(({ ref }) => ref));
    if (failure.reason === "RenderFailed") await preview(instance, others);
    const mayGetName =
      failure.reason === "NotOwned" && changes.some(({ action }) => action === "delete" || action === "keep");
    if (others.mayPass || mayGetName)
      previews.set(instance, {
        ...found,
        waits: `it needs the other nested instances to return first: ${failure.message}`,
      });
  }
  return [...previews.values()];
}
