/** Finds the fields whose manager a restore has lost, which no apply removes. They may be somebody else's, so they are named and left. */

import { recordedUid } from "@slipway/deploy/engine";
import {
  byCodeUnit,
  isJsonArray,
  isJsonObject,
  type JsonPatchOperation,
  type JsonValue,
  jsonEquals,
  type KubernetesObject,
  memberAt,
  objectsAt,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import {
  type FieldTree,
  fieldsOf,
  hasStatusCode,
  managedFieldsOf,
  removeFields,
  runsToEnd,
  stepOfItem,
  type TreePath,
  treeAt,
  treeOf,
  uniteFields,
  valueAtPath,
} from "@slipway/objects/facts";
import { isManagedBy } from "../../record/owners.ts";
import type { PassContext } from "../context.ts";
import { maxSharedFields } from "../plan/applied-values.ts";
import type { WrittenChildren } from "./write-children.ts";

/**
 * Records the unmanaged fields of the applied children. A child is searched when the instance first finds it, and for
 * as long as it has any.
 */
export async function noteUnmanagedFields(written: WrittenChildren): Promise<WrittenChildren> {
  const { plan, context } = written;
  const entries = new Map(written.entries);
  for (const { key, ref, body } of plan.targets) {
    const [entry, live, recorded] = [entries.get(key), written.live.get(key), context.recorded.get(key)];
    if (entry === undefined || live === undefined || !plan.live.has(key) || runsToEnd(ref)) continue;
    const hadAny = objectsAt(recorded, "sharedFields").some(({ holder }) => holder === "");
    if ((recorded?.uid === recordedUid(live) && !hadAny) || !isManagedBy(context.parent, live)) continue;
    const paths = await withoutDefaults(findUnmanaged(live, body), live, context);
    const shared = entry.sharedFields?.filter(({ holder }) => holder !== "") ?? [];
    const fields = [...shared, ...paths.map((path) => ({ path, holder: "" }))].slice(0, maxSharedFields);
    entries.set(key, { ...entry, sharedFields: fields.length > 0 ? fields : undefined });
  }
  return { ...written, entries };
}

/** The labels and annotations that Kubernetes, Slipway and the restore itself write. */
const bookkeeping =
  /^f:(?:(?:slipway|velero\.io|(?:deployment|kubectl|pv|volume|volume\.beta)\.kubernetes\.io)\/|deprecated\.daemonset\.)/;

/** The parts of an object that a render may fill. */
function partsOf(live: KubernetesObject): readonly (readonly string[])[] {
  const content = Object.keys(live).filter((name) => !["apiVersion", "kind", "metadata", "status"].includes(name));
  return [...content.sort(byCodeUnit).map((name) => [name]), ["metadata", "labels"], ["metadata", "annotations"]];
}

function findUnmanaged(live: KubernetesObject, body: KubernetesObject): readonly TreePath[] {
  const managed = fieldsOf(managedFieldsOf(live));
  const isRendered = (path: TreePath): boolean =>
    valueAtPath(body, path) !== undefined ||
    (path[0] === "f:data" && valueAtPath(body.stringData, path.slice(1)) !== undefined);
  return partsOf(live)
    .map((part) => part.map((name) => `f:${name}`))
    .flatMap((path) => unmanagedIn(valueAtPath(live, path), treeAt(managed, path), path))
    .filter((path) => !isRendered(path) && !bookkeeping.test(path.at(-1) ?? ""))
    .filter((path) => path.join() !== "f:spec,f:replicas"); // an autoscaler manages them only once it has changed them
}

/**
 * The paths of the unmanaged fields within a value. A field of which nothing is managed counts as a whole, unless it
 * only collects what different managers may add.
 */
function unmanagedIn(value: JsonValue | undefined, managed: FieldTree | undefined, path: TreePath): TreePath[] {
  if (value === undefined || (managed !== undefined && Object.keys(managed).length === 0)) return [];
  const isCollection = isJsonObject(value) && /^f:(?:annotations|data|labels|metadata|spec)$/.test(path.at(-1) ?? "");
  if (managed === undefined && !isCollection) return [path];
  const names = isJsonObject(value) ? Object.keys(value).sort(byCodeUnit) : [];
  const steps = isJsonArray(value)
    ? value.flatMap((item) => stepOfItem(item, managed) ?? [])
    : names.map((name) => `f:${name}`);
  return steps.flatMap((step) => unmanagedIn(valueAtPath(value, [step]), treeAt(managed, [step]), [...path, step]));
}

/** Dry-runs the removal of the fields, and leaves out those that the server fills in again or insists on. */
async function withoutDefaults(
  paths: readonly TreePath[],
  live: KubernetesObject,
  context: PassContext,
): Promise<readonly TreePath[]> {
  if (paths.length === 0) return [];
  const { client, parent, signal } = context;
  const rest = removeFields(live, paths.map(treeOf).reduce(uniteFields));
  const operations = partsOf(live).flatMap((part): JsonPatchOperation[] => {
    const [path, value] = [`/${part.join("/")}`, memberAt(rest, ...part)];
    if (jsonEquals(value, memberAt(live, ...part))) return [];
    return [value === undefined ? { op: "remove", path } : { op: "add", path, value }];
  });
  try {
    const next = await client.patch(refOf(live), operations, {
      dryRun: true,
      fieldManager: parent.fieldManager,
      signal,
    });
    return paths.filter((path) => !jsonEquals(valueAtPath(next, path), valueAtPath(live, path)));
  } catch (error) {
    if (!hasStatusCode(error, 400, 403, 404, 422)) throw error;
    if (paths.length === 1 || !hasStatusCode(error, 422)) return [];
    const found: TreePath[] = [];
    for (const path of paths) found.push(...(await withoutDefaults([path], live, context)));
    return found;
  }
}
