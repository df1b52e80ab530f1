/** Names the revision of a definition's code, and reads the stored revisions. */

import { hasReason } from "@slipway/controller";
import { controllerRevisions } from "@slipway/controller/kinds";
import type { JsonObject, KubeClient, KubernetesObject } from "@slipway/objects";
import { formatJson, jsonEquals, numberAt, objectAt, sortMembers, textAt } from "@slipway/objects";
import { declarationOfRevision } from "../definition/declared.ts";
import { definitionStatusOf, withdrawnRevisionsOf } from "../definition/definition-status.ts";
import { isKnownFormat } from "../definition/format.ts";
import { hashOf } from "../definition/hash.ts";
import type { KindCode, KindDefinition } from "../definition/kind-definition.ts";
import { kindsNamespace } from "../definition/kind-definition.ts";
import { kindLabel } from "../definition/names.ts";
import { digestOfCode, isSameCode } from "../definition/packed-code.ts";
import type { Revision } from "../definition/revision.ts";

/**
 * The revision of a definition's code. Its name leaves out the source map, which changes whenever a line moves, and the
 * way in which the bundle is compressed. Early versions hashed both, and a name that is in use or stored stays.
 * @param present the definition in the cluster.
 * @param stored its ControllerRevisions
 */
export async function revisionOf(
  { metadata, spec }: KindDefinition,
  present: KubernetesObject | undefined,
  stored: readonly KubernetesObject[] = [],
): Promise<Revision> {
  const { bundle, sourceMap, config, readiness, holdsData } = spec;
  const fields = Object.entries({ bundle, sourceMap, config, readiness, holdsData }).filter(
    ([, value]) => value !== undefined,
  );
  const code = Object.fromEntries(fields) as KindCode; // `bundle` is always among them
  const nameOf = (hashed: JsonObject): string =>
    `${spec.plural}-${(hashOf(metadata.name ?? "", formatJson(sortMembers(hashed)))).slice(0, 10)}`;
  const { sourceMap: _, ...running } = code;
  const { revision, completedRevisions = [] } = definitionStatusOf(present);
  const inUse = [
    revision,
    ...(present === undefined ? [] : withdrawnRevisionsOf(present)),
    ...completedRevisions.toReversed(),
  ];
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
  access: Access,
): Promise<Revision> {
  const own = await revisionOf(definition, present);
  if (present === undefined || own.name === definitionStatusOf(present).revision) return own;
  const stored = await readStoredRevisions(definition.metadata.name ?? "", access).catch((error: unknown) =>
    hasReason(error, "Forbidden") ? [] : Promise.reject(error),
  );
  return revisionOf(definition, present, stored);
}

/** Reads a stored revision. Returns `undefined` if a newer controller has stored it in another format. */
export function readRevision(stored: KubernetesObject): Revision | undefined {
  const { format, ...code } = objectAt(stored, "data");
  if (!isKnownFormat(format)) return undefined;
  return { name: stored.metadata.name ?? "", code: code as KindCode, rights: declarationOfRevision(stored)?.rights }; // as `saveRevision` writes it
}

/** Lists the stored revisions of a definition from the cluster, the newest last. */
export async function readStoredRevisions(
  definitionName: string,
  { client, signal }: Access,
): Promise<readonly KubernetesObject[]> {
  const labelSelector = `${kindLabel}=${hashOf(definitionName)}`;
  const { items } = await client.list(controllerRevisions, { namespace: kindsNamespace, labelSelector, signal });
  return items.toSorted((a, b) => revisionNumberOf(a) - revisionNumberOf(b));
}

export function revisionNumberOf(revision: KubernetesObject): number {
  return numberAt(revision, "revision") ?? 0;
}

interface Access {
  readonly client: KubeClient;
  readonly signal: AbortSignal;
}
