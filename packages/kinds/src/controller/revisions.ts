import { type CachedClient, controllerRef, hasReason } from "@slipway/controller";
import { controllerRevisions, customResourceDefinitions } from "@slipway/controller/kinds";
import { jsonEquals, type KubernetesObject, textAt } from "@slipway/objects";
import { declarationOfSpec, declaredAnnotation, formatDeclaration } from "../definition/declared.ts";
import { hashOf } from "../definition/hash.ts";
import { type KindDefinition, kindsNamespace } from "../definition/kind-definition.ts";
import { controllerFieldManager, kindLabel } from "../definition/names.ts";
import { isSameCode } from "../definition/packed-code.ts";
import { minKeptRevisions, type Revision } from "../definition/revision.ts";
import { capabilitiesFor } from "../instances/render/revision-capabilities.ts";
import { readRevision, revisionNumberOf } from "../operations/read-revisions.ts";
import { type KindRevisions, revisionAssignmentOf } from "../release/stored/revisions.ts";

/** The stored revisions of a definition, the newest last. */
export function storedRevisions(definitionName: string, cluster: CachedClient): readonly KubernetesObject[] {
  const id = hashOf(definitionName);
  const all = cluster.objects(controllerRevisions).in(kindsNamespace);
  return all
    .filter(({ metadata }) => metadata.labels?.[kindLabel] === id)
    .sort((a, b) => revisionNumberOf(a) - revisionNumberOf(b));
}

/**
 * Stores the revision unless it exists, and makes sure that all belong to this incarnation of the definition. The CRD owns
 * them too, because a foreground deletion of the definition would otherwise take the code from instances that still run.
 */
export async function saveRevision(
  revision: Revision,
  definition: KindDefinition,
  cluster: CachedClient,
): Promise<void> {
  const { client, signal } = cluster;
  const name = definition.metadata.name ?? "";
  const stored = storedRevisions(name, cluster);
  const crd = cluster.objects(customResourceDefinitions).get("", name);
  const ownerReferences = [definition, ...(crd === undefined ? [] : [crd])].map((owner) => ({
    ...controllerRef(owner),
    controller: owner === definition,
    blockOwnerDeletion: false,
  }));
  for (const each of stored.filter(({ metadata }) => !jsonEquals(metadata.ownerReferences, ownerReferences))) {
    await cluster
      .patch(each, [{ op: "add", path: "/metadata/ownerReferences", value: ownerReferences }])
      // kube-apiserver refuses every patch to some revisions that earlier versions have created; see below.
      .catch((error: unknown) => (hasReason(error, "Invalid") ? each : Promise.reject(error)));
  }
  if (stored.some(({ metadata }) => metadata.name === revision.name)) return;
  const labels = { [kindLabel]: hashOf(name) };
  const annotations = { [declaredAnnotation]: formatDeclaration(declarationOfSpec(definition.spec)) };
  const capabilities = definition.spec.charts && (await capabilitiesFor(revision, cluster));
  const body = {
    apiVersion: "apps/v1",
    kind: "ControllerRevision",
    metadata: { namespace: kindsNamespace, name: revision.name, labels, annotations, ownerReferences },
    revision: Math.max(0, ...stored.map(revisionNumberOf)) + 1,
    data: { format: definition.spec.format, ...revision.code, ...(capabilities && { capabilities }) },
  };
  // The bytes of `data` are immutable, and a patch encodes them anew. Unlike a create, an apply stores them in that encoding.
  cluster
    .objects(controllerRevisions)
    .wrote(await client.apply(body, { fieldManager: controllerFieldManager, signal }));
}

/** Deletes the revisions that are neither recent nor in use. */
export async function forgetRevisions(
  definitionName: string,
  inUse: ReadonlySet<string>,
  cluster: CachedClient,
): Promise<void> {
  const old = storedRevisions(definitionName, cluster).slice(0, -minKeptRevisions);
  for (const each of old) if (!inUse.has(each.metadata.name ?? "")) await cluster.delete(each);
}

export function loadRevisions(definition: KubernetesObject, cluster: CachedClient): KindRevisions {
  const stored = storedRevisions(definition.metadata.name ?? "", cluster);
  const [bundle, sourceMap] = [textAt(definition, "spec", "bundle"), textAt(definition, "spec", "sourceMap")];
  // The lines of the author's files may have moved since the revision was stored.
  const withLines = ({ code, ...rest }: Revision): Revision =>
    isSameCode(textAt(code, "bundle"), bundle) && sourceMap !== ""
      ? { ...rest, code: { ...code, sourceMap } }
      : { ...rest, code };
  const revisions = new Map(
    stored.flatMap((each) => readRevision(each) ?? []).map((each) => [each.name, withLines(each)]),
  );
  return { ...revisionAssignmentOf(definition, [...revisions.keys()]), revisions };
}
