/** What becomes of the marks that keep an object from being pruned, when a parent takes the object over. */

import { hasKeepMark, holdsData } from "@slipway/deploy/engine";
import { trackerOf } from "@slipway/deploy/internal";
import { type JsonObject, type KubernetesObject, objectAt, objectsAt, textAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { fieldsOf, type ManagedFieldsEntry, replaceField, type TreePath, treeAt } from "@slipway/objects/facts";

const syncOptions = "argocd.argoproj.io/sync-options";

interface KeepMark {
  readonly field: "annotations" | "labels";
  readonly name: string;
  readonly value: string;
}

export function pathOfKeepMark({ field, name }: KeepMark): TreePath {
  return ["f:metadata", `f:${field}`, `f:${name}`];
}

/**
 * Sorts out the marks that outlast an adoption, and those that it removes. The others share the fate of their manager's fields.
 *
 * A claim keeps all of its marks, because it gets no owner and its former tool could still prune it. Any other object loses
 * the marks that came with the consent, since setting them is a step in leaving a tool. `slipway kinds adopt` needs no such
 * step, so there Helm's mark is the chart's own wish, and stays.
 *
 * @param consenting the managers that have given consent to the adoption, unless that command has
 */
export function sortKeepMarks(
  live: KubernetesObject,
  consenting: readonly ManagedFieldsEntry[],
): Readonly<Record<"staying" | "going", readonly KeepMark[]>> {
  const marks = (["annotations", "labels"] as const)
    .flatMap((field) => Object.entries(live.metadata[field] ?? {}).map(([name, value]) => ({ field, name, value })))
    .filter(({ name, value }) => hasKeepMark({ ...live, metadata: { annotations: { [name]: value } } }));
  if (holdsData(refOf(live))) return { staying: [...marks, ...missingGuardOf(live)], going: [] };
  if (consenting.length === 0)
    return { staying: marks.filter(({ name }) => name === "helm.sh/resource-policy"), going: [] };
  return {
    staying: [],
    going: marks.filter((mark) => treeAt(fieldsOf(consenting), pathOfKeepMark(mark)) !== undefined),
  };
}

/** The mark that an object needs if Argo CD tracks it, and nobody has turned off its pruning. */
function missingGuardOf(live: KubernetesObject): readonly KeepMark[] {
  const options = syncOptionsOf(live);
  if (!trackerOf(live)?.name.startsWith("Argo CD") || options.includes("Prune=false")) return [];
  return [{ field: "annotations", name: syncOptions, value: [options, "Prune=false"].filter(Boolean).join() }];
}

export function withKeepMarks(
  object: KubernetesObject,
  added: readonly KeepMark[],
  removed: readonly KeepMark[] = [],
): KubernetesObject {
  const metadata = { ...object.metadata };
  for (const { field, name, value } of added) metadata[field] = { ...metadata[field], [name]: value };
  for (const { field, name } of removed) {
    const { [name]: _, ...others } = metadata[field] ?? {};
    metadata[field] = others;
  }
  return { ...object, metadata };
}

/**
 * Leaves the guard against Argo CD in a StatefulSet's claim templates as it is. A render adds it according to the parent's
 * labels, which can change while a template cannot.
 */
export function withLiveTemplateGuards(body: KubernetesObject, live: KubernetesObject | undefined): KubernetesObject {
  const path = ["spec", "volumeClaimTemplates"];
  const templates = body.kind === "StatefulSet" ? objectsAt(body, ...path) : [];
  return templates.reduce<KubernetesObject>((object, template, index) => {
    const present = objectsAt(live, ...path)[index];
    if (present === undefined || syncOptionsOf(present) === syncOptionsOf(template)) return object;
    const { [syncOptions]: _, ...others } = objectAt(template, "metadata", "annotations");
    const annotations = { ...others, ...(syncOptionsOf(present) && { [syncOptions]: syncOptionsOf(present) }) };
    const value = Object.keys(annotations).length === 0 ? undefined : annotations;
    return replaceField(object, [...path, index, "metadata", "annotations"], value) as KubernetesObject; // still the same object
  }, body);
}

function syncOptionsOf(object: JsonObject): string {
  return textAt(object, "metadata", "annotations", syncOptions);
}
