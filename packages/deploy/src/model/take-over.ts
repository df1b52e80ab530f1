import {
  getMember,
  isJsonObject,
  type JsonPatchOperation,
  type KubernetesObject,
  lastAppliedAnnotation,
  memberAt,
} from "@slipway/objects";
import {
  appliedBy,
  type FieldTree,
  fieldsOf,
  type ManagedFieldsEntry,
  managedFieldsOf,
  removeFields,
  subtractFields,
  type TreePath,
  treeAt,
  treeOf,
  uniteFields,
  withoutField,
} from "@slipway/objects/facts";

const LAST_APPLIED = `f:${lastAppliedAnnotation}`;

/** Field managers that a set replaces, in addition to the writer of kubectl's last-applied annotation. */
const formerManagers: ReadonlySet<string> = new Set([
  "Apply kubectl",
  "Apply kubectl-last-applied",
  "Update before-first-apply",
]);

/** Holds the annotations that `slipway kinds adopt` needs while it runs. */
export const adoptionManager = "slipway-adopt";

/** Holds the keep marks that outlast an adoption, so that the parent's applies leave them. */
export const keepManager = "slipway-keep";

export interface TakeOverOptions {
  /** The field manager of the set. */
  readonly manager: string;
  /** Other managers whose fields become the set's: `helm`, `kubectl-edit`. */
  readonly from: ReadonlySet<string>;
  /** The object already belongs to the set, so a later `kubectl apply` is someone's edit and not a predecessor. */
  readonly isMember?: boolean | undefined;
}

/**
 * The entries of managers that the set replaces. Without a take-over the fields that they alone hold would stay for
 * ever: nobody applies them any more, and nobody removes them.
 */
export function formerEntries(
  object: KubernetesObject,
  { from, isMember }: TakeOverOptions,
): readonly ManagedFieldsEntry[] {
  return managedFieldsOf(object).filter((entry) => {
    if ((entry.subresource ?? "") !== "") return false;
    if (isMember === true) return from.has(entry.manager);
    return (
      formerManagers.has(`${entry.operation} ${entry.manager}`) ||
      from.has(entry.manager) ||
      (entry.operation === "Update" && ownsLastApplied(entry))
    );
  });
}

function ownsLastApplied({ fieldsV1 = {} }: ManagedFieldsEntry): boolean {
  const annotations = ["f:metadata", "f:annotations"].reduce<unknown>(
    (parent, step) => (isJsonObject(parent) ? getMember(parent, step) : undefined),
    fieldsV1,
  );
  return isJsonObject(annotations) && getMember(annotations, LAST_APPLIED) !== undefined;
}

/**
 * The JSON patch that makes the set the owner of what its predecessors own; `undefined` when there are none. The next
 * apply then removes what they alone had set and the set does not name. A stale object makes the server answer with a
 * conflict.
 *
 * @see k8s.io/client-go, util/csaupgrade, which drops the fields of entries with another apiVersion; here they are kept
 */
export function takeOverPatch(
  object: KubernetesObject,
  options: TakeOverOptions,
): readonly JsonPatchOperation[] | undefined {
  const former = formerEntries(object, options);
  const own = appliedBy(object, options.manager);
  const newest = own ?? former.toSorted((a, b) => compareTimes(b, a))[0];
  if (former.length === 0 || newest === undefined) return undefined;
  const fieldsV1 = [own, ...former].reduce<FieldTree>((all, entry) => uniteFields(all, entry?.fieldsV1 ?? {}), {});
  const united: ManagedFieldsEntry = { ...newest, manager: options.manager, operation: "Apply", fieldsV1 };
  const others = managedFieldsOf(object).filter((entry) => entry !== own && !former.includes(entry));
  return replaceManagedFields(object, [united, ...others]);
}

function compareTimes(a: ManagedFieldsEntry, b: ManagedFieldsEntry): number {
  return Date.parse(a.time ?? "") - Date.parse(b.time ?? "") || 0;
}

function replaceManagedFields(
  { metadata }: KubernetesObject,
  entries: readonly ManagedFieldsEntry[],
): readonly JsonPatchOperation[] {
  return [
    // An empty list means "no change"; a list with one empty entry clears managedFields.
    { op: "replace", path: "/metadata/managedFields", value: entries.length === 0 ? [{}] : entries },
    // Not `test`, whose failure would be a 422 that does not say what is wrong.
    { op: "replace", path: "/metadata/resourceVersion", value: metadata.resourceVersion ?? "" },
  ];
}

/**
 * What an object looks like once the set has taken over: `applied`, the answer to a forced dry run, without the fields
 * that only former managers hold.
 */
export function afterTakeOver(
  applied: KubernetesObject,
  live: KubernetesObject,
  options: TakeOverOptions,
): KubernetesObject {
  const former = formerEntries(live, options);
  const formerKeys = new Set(former.map(entryKey));
  const formerFields = fieldsOf(former);
  const others = fieldsOf(managedFieldsOf(applied).filter((entry) => !formerKeys.has(entryKey(entry))));
  const going = Object.entries(subtractFields(formerFields, others)).map(([step, below]) => [
    step,
    isJsonObject(below) ? withDefaults(below, treeAt(others, [step])) : below,
  ]);
  return removeFields(applied, Object.fromEntries(going)) as KubernetesObject; // identity is never removed
}

/** The server removes a member or an item whole if nobody holds any of it, so the defaults in it go too. */
function withDefaults(going: FieldTree, held: FieldTree | undefined): FieldTree {
  return Object.fromEntries(
    Object.entries(going).map(([step, below]) => {
      const inside = treeAt(held, [step]);
      return [step, inside === undefined || !isJsonObject(below) ? {} : withDefaults(below, inside)];
    }),
  );
}

function entryKey({ manager, operation, subresource = "", apiVersion }: ManagedFieldsEntry): string {
  return [manager, operation, subresource, apiVersion].join("\n");
}

/** Changes of ownership that let the next apply do what it otherwise cannot. */
export interface HandOver {
  /** Defaults and leftovers of others. The set becomes their only owner, so that the apply removes them. */
  readonly removes: readonly TreePath[];
  /** Fields that the input has dropped. The set stops owning them, so that the apply leaves their values. */
  readonly keeps: readonly TreePath[];
}

export function handOverPatch(
  object: KubernetesObject,
  manager: string,
  { removes, keeps }: HandOver,
): readonly JsonPatchOperation[] {
  const applied = appliedBy(object, manager);
  const own = applied ?? { manager, operation: "Apply", apiVersion: object.apiVersion, fieldsType: "FieldsV1" };
  const fieldsV1 = removes.map(treeOf).reduce(uniteFields, keeps.reduce(withoutField, own.fieldsV1 ?? {}));
  const others = managedFieldsOf(object)
    .filter((entry) => entry !== applied)
    .map((entry) => ({ ...entry, fieldsV1: removes.reduce(withoutField, entry.fieldsV1 ?? {}) }))
    .filter((entry) => Object.keys(entry.fieldsV1).length > 0);
  return replaceManagedFields(object, [{ ...own, fieldsV1 }, ...others]);
}

/** The JSON patch after which `manager` owns nothing; values stay. `undefined` when it owns nothing. */
export function forgetPatch(object: KubernetesObject, manager: string): readonly JsonPatchOperation[] | undefined {
  const entries = managedFieldsOf(object);
  const others = entries.filter((entry) => entry.manager !== manager);
  return others.length === entries.length ? undefined : replaceManagedFields(object, others);
}

/**
 * The JSON patch that moves every entry to the version that is applied from now on; `undefined` when all are there. The
 * server refuses to apply a field that an older version did not declare while an entry still names that version.
 */
export function versionPatch(object: KubernetesObject, apiVersion: string): readonly JsonPatchOperation[] | undefined {
  const entries = managedFieldsOf(object);
  if (entries.every((entry) => entry.apiVersion === apiVersion)) return undefined;
  return replaceManagedFields(
    object,
    entries.map((entry) => ({ ...entry, apiVersion })),
  );
}

/** Lists the fields that former managers set through another API version and that this version names differently. */
export function fieldsOfOtherVersions(live: KubernetesObject, former: readonly ManagedFieldsEntry[]): string[] {
  const missing = (tree: FieldTree, path: readonly string[]): string[] =>
    Object.entries(tree).flatMap(([step, below]) => {
      if (!step.startsWith("f:") || !isJsonObject(below)) return [];
      const field = [...path, step.slice(2)];
      return memberAt(live, ...field) === undefined ? [field.join(".")] : missing(below, field);
    });
  return former
    .filter(({ apiVersion }) => apiVersion !== live.apiVersion)
    .flatMap(({ apiVersion, fieldsV1 = {} }) => missing(fieldsV1, []).map((field) => `${field} (${apiVersion})`));
}
