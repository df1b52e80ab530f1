import {
  ApiStatusError,
  isJsonArray,
  isJsonObject,
  type JsonValue,
  jsonEquals,
  type KubernetesObject,
  memberAt,
} from "@slipway/objects";
import {
  type FieldTree,
  fieldsOf,
  hasStatusCode,
  locateField,
  type ManagedFieldsEntry,
  managedFieldsOf,
  podTemplatePath,
  removeFields,
  stepOfItem,
  type TreePath,
  treeAt,
  treeOf,
  valueAtPath,
} from "@slipway/objects/facts";
import { predict } from "../model/predict.ts";
import type { Target } from "../model/target.ts";
import { asRefusal, type ExamineContext } from "./examine-context.ts";

/** An update that an apply alone cannot make. */
export interface StuckUpdate {
  readonly live: KubernetesObject;
  readonly body: KubernetesObject;
  /** What the server makes of `body` when nothing is in the way. */
  readonly fresh: KubernetesObject;
  /** The entries of `live` whose fields the apply replaces. */
  readonly replaced: readonly ManagedFieldsEntry[];
}

export interface Repair {
  readonly removes: readonly TreePath[];
  /** The object after the update. */
  readonly next: KubernetesObject;
}

/**
 * An apply removes only its own fields, so a default or another manager's field can contradict the input: the settings
 * of the old strategy, or the `value` of a variable that now has `valueFrom`. This finds, by dry runs, the fewest fields
 * that have to go for the server to accept the update.
 *
 * @param known fields that go in any case
 * @returns the last refusal if no such fields exist
 */
export async function removeLeftovers(
  update: StuckUpdate,
  known: readonly TreePath[],
  { client, signal }: ExamineContext,
): Promise<Repair | ApiStatusError> {
  const predicted = predict(update.live, update.body, update);
  const { managedFields: _, ...metadata } = predicted.metadata;
  const merged = { ...predicted, metadata };
  const without = (paths: readonly TreePath[]): KubernetesObject =>
    [...known, ...paths].map(treeOf).reduce<JsonValue>(removeFields, merged) as KubernetesObject; // its identity stays
  const attempt = (paths: readonly TreePath[]): Promise<KubernetesObject | ApiStatusError> =>
    client.update(without(paths), { dryRun: true, signal }).catch(asRefusal);
  let found: readonly TreePath[] = [];
  let next = await attempt(found);
  while (ApiStatusError.isApiStatusError(next)) {
    const suspects = hasStatusCode(next, 422) ? findSuspects(next, without(found), update) : [];
    if (suspects.length === 0) return next;
    found = [...found, ...suspects];
    next = await attempt(found);
  }
  for (const suspect of found.length > 1 ? found : []) {
    const fewer = found.filter((path) => path !== suspect);
    const answer = await attempt(fewer);
    if (!ApiStatusError.isApiStatusError(answer)) [found, next] = [fewer, answer];
  }
  return { removes: [...known, ...found], next };
}

/** The fields at or next to a refused one that are not in the input, and that a new object would not have. */
function findSuspects(refusal: ApiStatusError, sent: KubernetesObject, { live, body, fresh }: StuckUpdate): TreePath[] {
  const shape = fieldsOf([...managedFieldsOf(live), ...managedFieldsOf(fresh)]);
  const isSuspect = (path: TreePath): boolean =>
    !["f:metadata", "f:status"].includes(path[0] ?? "") &&
    valueAtPath(body, path) === undefined &&
    !jsonEquals(valueAtPath(sent, path), valueAtPath(fresh, path));
  const membersOf = (path: TreePath): TreePath[] => {
    const value = valueAtPath(sent, path);
    return Object.keys(isJsonObject(value) ? value : {}).map((name) => [...path, `f:${name}`]);
  };
  const suspects = (refusal.status.details?.causes ?? []).flatMap(({ field = "" }) => {
    const path = findPath(sent, `.${field}`, shape) ?? findPath(sent, `.${field}`.replace(/\.[^.]*$/, ""), shape) ?? [];
    return path.length > 0 && isSuspect(path)
      ? [path]
      : [...membersOf(path), ...membersOf(path.slice(0, -1))].filter(isSuspect);
  });
  return [...new Map(suspects.map((path) => [path.join(), path])).values()];
}

/** Converts a field as validation names it. The path ends at an atomic list. */
function findPath(object: KubernetesObject, field: string, shape: FieldTree): TreePath | undefined {
  const steps = locateField(object, field);
  const path: string[] = [];
  for (const step of steps ?? []) {
    const parent = valueAtPath(object, path);
    const next = isJsonArray(parent) ? stepOfItem(parent[Number(step)] ?? null, treeAt(shape, path)) : `f:${step}`;
    if (next === undefined) break;
    path.push(next);
  }
  return steps && path;
}

/** Values that the server once derived from the input, and that would silently outlive the change of their source. */
export function findStaleDefaults(
  { ref, body }: Target,
  live: KubernetesObject,
  replaced: readonly ManagedFieldsEntry[],
): TreePath[] {
  const template = podTemplatePath(ref);
  if (template === undefined) return [];
  const pod = [...template, "spec"].map((name) => `f:${name}`);
  const [own, others] = [
    fieldsOf(replaced),
    fieldsOf(managedFieldsOf(live).filter((entry) => !replaced.includes(entry))),
  ];
  const isLoose = (path: TreePath): boolean =>
    valueAtPath(body, path) === undefined && treeAt(others, path) === undefined;

  // `serviceAccount` is the old name of `serviceAccountName`, and each fills in the other.
  const [name, alias] = [
    [...pod, "f:serviceAccountName"],
    [...pod, "f:serviceAccount"],
  ];
  const isAccountStale =
    !valueAtPath(body, name) &&
    (valueAtPath(body, alias) ?? "") !== (valueAtPath(live, name) ?? "") &&
    [name, alias].some((path) => treeAt(own, path) !== undefined) &&
    treeAt(others, name) === undefined;

  const pullPolicies = ["f:containers", "f:initContainers"].flatMap((list) => {
    const containers = valueAtPath(body, [...pod, list]);
    return (isJsonArray(containers) ? containers : []).flatMap((container) => {
      const path = [...pod, list, `k:${JSON.stringify({ name: memberAt(container, "name") })}`];
      const [before, after] = [live, body].map((object) =>
        defaultPullPolicy(valueAtPath(object, [...path, "f:image"])),
      );
      const policy = [...path, "f:imagePullPolicy"];
      return before !== after && valueAtPath(live, policy) === before && isLoose(policy) ? [policy] : [];
    });
  });
  const accounts = isAccountStale ? [name, alias].filter((path) => valueAtPath(body, path) === undefined) : [];
  return [...accounts, ...(ref.kind === "Pod" ? [] : pullPolicies)];
}

function defaultPullPolicy(image: JsonValue | undefined): string {
  return /:latest(?:@|$)|^[^@]*\/[^/:@]+$|^[^/:@]+$/.test(String(image)) ? "Always" : "IfNotPresent";
}
