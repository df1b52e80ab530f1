import { type CachedClient, controllerRef, hasReason } from "@slipway/controller";
import { controllerRevisions, customResourceDefinitions } from "@slipway/controller/kinds";
import {
  formatJson,
  type JsonObject,
  jsonEquals,
  type KubernetesObject,
  numberAt,
  objectAt,
  sortMembers,
  textAt,
} from "@slipway/objects";
import { declaredAnnotation, declaredBy, declaredOf, formatDeclared } from "../../definition/declared.ts";
import { statusOf, withdrawnOf } from "../../definition/definition-status.ts";
import { isKnownFormat } from "../../definition/format.ts";
import { hashOf } from "../../definition/hash.ts";
import { type KindCode, type KindDefinition, kindsNamespace } from "../../definition/kind-definition.ts";
import { controllerManager, kindLabel } from "../../definition/names.ts";
import { digestOfCode, isSameCode } from "../../definition/packed-code.ts";
import { keptRevisions, type Revision } from "../../definition/revision.ts";
import { assignmentOf, type KindRevisions } from "../../rollout-model/assignment.ts";
import { capabilitiesFor } from "../instances/render/revision-capabilities.ts";

/**
 * The revision of a definition's code. Its name leaves out the source map, which changes whenever a line moves, and the
 * way in which the bundle is compressed. Earlier releases hashed both, and a name that is in use or stored stays.
 *
 * @param present the definition in the cluster.
 * @param stored its ControllerRevisions
 */
export async function revisionOf(
  { metadata, spec }: KindDefinition,
  present: KubernetesObject | undefined,
  stored: readonly KubernetesObject[] = [],
): Promise<Revision> {
  const { bundle, sourceMap, config, readiness, holdsData } = spec;
  const members = Object.entries({ bundle, sourceMap, config, readiness, holdsData }).filter(
    ([, value]) => value !== undefined,
  );
  const code = Object.fromEntries(members) as KindCode; // `bundle` is always among them
  const nameOf = (hashed: JsonObject): string =>
    `${spec.plural}-${(hashOf(metadata.name ?? "", formatJson(sortMembers(hashed)))).slice(0, 10)}`;
  const { sourceMap: _, ...running } = code;
  const { revision, completedRevisions = [] } = statusOf(present);
  const inUse = [revision, ...(present === undefined ? [] : withdrawnOf(present)), ...completedRevisions.toReversed()];
  const name = nameOf({ ...running, bundle: digestOfCode(bundle) });
  if (name === revision) return { name, code };
  const settingsOf = (each: KindCode): JsonObject => ({ ...each, bundle: "", sourceMap: "", capabilities: "" });
  const same = stored
    .flatMap((each) => readRevision(each) ?? [])
    .filter(
      (each) => jsonEquals(settingsOf(each.code), settingsOf(code)) && isSameCode(textAt(each.code, "bundle"), bundle),
    )
    .map((each) => each.name);
  const names = same.includes(revision ?? "") ? same : [...same, name, nameOf(running), nameOf(code)];
  return { name: inUse.find((each) => names.includes(each ?? "")) ?? same.at(-1) ?? name, code };
}

/** As {@link revisionOf}, for a command. Without the right to list the stored revisions, it goes by the definition alone. */
export async function findRevision(
  definition: KindDefinition,
  present: KubernetesObject | undefined,
  access: Pick<CachedClient, "client" | "signal">,
): Promise<Revision> {
  const own = await revisionOf(definition, present);
  if (present === undefined || own.name === statusOf(present).revision) return own;
  const stored = await readStoredRevisions(definition.metadata.name ?? "", access).catch((error: unknown) =>
    hasReason(error, "Forbidden") ? [] : Promise.reject(error),
  );
  return revisionOf(definition, present, stored);
}

/** Returns `undefined` for a revision that a newer controller has stored in another format. */
export function readRevision(stored: KubernetesObject): Revision | undefined {
  const { format, ...code } = objectAt(stored, "data");
  if (!isKnownFormat(format)) return undefined;
  return { name: stored.metadata.name ?? "", code: code as KindCode, rights: declaredOf(stored)?.rights }; // as written below
}

/** The stored revisions of a definition, the newest last. */
export function storedRevisions(definitionName: string, cluster: CachedClient): readonly KubernetesObject[] {
  const id = hashOf(definitionName);
  const all = cluster.objects(controllerRevisions).in(kindsNamespace);
  return all.filter(({ metadata }) => metadata.labels?.[kindLabel] === id).sort((a, b) => numberOf(a) - numberOf(b));
}

/** As {@link storedRevisions}, from the cluster itself. */
export async function readStoredRevisions(
  definitionName: string,
  { client, signal }: Pick<CachedClient, "client" | "signal">,
): Promise<readonly KubernetesObject[]> {
  const labelSelector = `${kindLabel}=${hashOf(definitionName)}`;
  const { items } = await client.list(controllerRevisions, { namespace: kindsNamespace, labelSelector, signal });
  return items.toSorted((a, b) => numberOf(a) - numberOf(b));
}

function numberOf(revision: KubernetesObject): number {
  return numberAt(revision, "revision") ?? 0;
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
      // kube-apiserver refuses every patch to some revisions that earlier releases have created; see below.
      .catch((error: unknown) => (hasReason(error, "Invalid") ? each : Promise.reject(error)));
  }
  if (stored.some(({ metadata }) => metadata.name === revision.name)) return;
  const labels = { [kindLabel]: hashOf(name) };
  const annotations = { [declaredAnnotation]: formatDeclared(declaredBy(definition.spec)) };
  const capabilities = definition.spec.charts && (await capabilitiesFor(revision, cluster));
  const body = {
    apiVersion: "apps/v1",
    kind: "ControllerRevision",
    metadata: { namespace: kindsNamespace, name: revision.name, labels, annotations, ownerReferences },
    revision: Math.max(0, ...stored.map(numberOf)) + 1,
    data: { format: definition.spec.format, ...revision.code, ...(capabilities && { capabilities }) },
  };
  // The bytes of `data` are immutable, and a patch encodes them anew. Unlike a create, an apply stores them in that encoding.
  cluster.objects(controllerRevisions).wrote(await client.apply(body, { fieldManager: controllerManager, signal }));
}

/** Deletes the revisions that are neither recent nor in use. */
export async function forgetRevisions(
  definitionName: string,
  inUse: ReadonlySet<string>,
  cluster: CachedClient,
): Promise<void> {
  const old = storedRevisions(definitionName, cluster).slice(0, -keptRevisions);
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
  return { ...assignmentOf(definition, [...revisions.keys()]), revisions };
}
