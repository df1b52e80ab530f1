import type { NamespacedName } from "@slipway/objects";
import {
  ApiStatusError,
  alreadyExists,
  badRequest,
  conflict,
  type FieldError,
  invalid,
  type KubernetesObject,
  MODIFIED_SINCE_READ,
  methodNotAllowed,
  notFound,
  type Preconditions,
} from "@slipway/objects";
import { type AdmissionStep, admitDeletion, mutate, type Review, validate } from "../admission/chain.ts";
import { requireRevision } from "../cacher/resource-version.ts";
import {
  type Form,
  groupResource,
  isNamespaceKind,
  type Lens,
  type ServedKind,
  type Subresource,
} from "../kinds/kind.ts";
import type {
  Caller,
  DeleteHow,
  DeleteResult,
  ListRequest,
  ListResult,
  LiveObject,
  ObjectReader,
  ObjectStore,
  WriteHow,
} from "../kinds/objects.ts";
import { keepTimes } from "../managed-fields/managed-fields.ts";
import type { Verb } from "../request/request-info.ts";
import { backendObjectAnnotation } from "../request/request-log.ts";

/** The target of a request: a kind or one of its subresources, plus the admission chain. */
export interface Target {
  readonly kind: ServedKind;
  /** @default the object itself */
  readonly subresource?: Subresource | undefined;
  readonly admission: readonly AdmissionStep[];
}

/** Returns the form of the target's request and response bodies. */
export function formOf({ kind, subresource }: Target): Form {
  return subresource?.form ?? kind;
}

/** @throws {ApiStatusError} `MethodNotAllowed` when the kind has no such verb */
export function requireVerb({ kind, subresource }: Target, verb: Verb): void {
  if (!(subresource ?? kind).verbs.includes(verb)) throw methodNotAllowed(groupResource(kind), verb);
}

/** @throws {ApiStatusError} `MethodNotAllowed` when there is nothing to read */
export function readerOf({ kind, subresource }: Target, verb: Verb): ObjectReader {
  const { reader } = subresource?.source ?? kind;
  if (reader === undefined) throw methodNotAllowed(groupResource(kind), verb);
  return reader;
}

function storeOf({ kind, subresource }: Target, verb: Verb): ObjectStore {
  const { store } = subresource?.source ?? kind;
  if (store === undefined) throw methodNotAllowed(groupResource(kind), verb);
  return store;
}

/** A write request: POST, PUT or PATCH. */
export interface Write {
  /** The name is ignored if the write always creates. */
  readonly key: NamespacedName;
  readonly creates: "always" | "if missing" | "never";
  /**
   * Computes the desired object from the current one. Called again after a conflict. The result may omit the namespace
   * but must not contradict the key.
   */
  wanted(current: KubernetesObject | undefined): KubernetesObject | Promise<KubernetesObject>;
  readonly how: WriteHow;
}

export interface Written {
  readonly object: KubernetesObject;
  readonly created: boolean;
}

/**
 * Writes one object. All writes follow this path: compute the desired object, run mutating admission, apply the kind's
 * rules, run validating admission, and store. A conflicting write restarts the sequence.
 *
 * @throws {ApiStatusError}
 */
export async function writeObject(caller: Caller, target: Target, write: Write): Promise<Written> {
  const { key, creates, how } = write;
  const resource = groupResource(target.kind);
  if (target.subresource?.store !== undefined) {
    return { object: await createBelow(caller, target, target.subresource.store, write), created: true };
  }
  const store = storeOf(target, creates === "always" ? "create" : how.patch === true ? "patch" : "update");
  if (creates === "always") {
    return {
      object: await createObject(caller, target, store, key, await write.wanted(undefined), how),
      created: true,
    };
  }
  for (let attempt = 1; ; attempt++) {
    caller.signal.throwIfAborted();
    if (store.update !== undefined) {
      const object = await store.update(caller, key, (current) => admitChange(caller, target, current, write), how);
      if (object !== undefined) return { object, created: false };
    }
    const live = store.update === undefined ? await store.read(caller, key) : undefined;
    if (live === undefined && creates === "never") throw notFound(resource, key.name);
    const object =
      live === undefined
        ? await createMissing(caller, target, store, write)
        : await changeObject(caller, target, live, write);
    if (object !== undefined) return { object, created: live === undefined };
    if (attempt === store.maxAttempts || !caller.budget.allowsAgain)
      throw conflict(resource, key.name, MODIFIED_SINCE_READ);
  }
}

/** How many names are tried for one `generateName`. */
const nameAttempts = 8;

async function createObject(
  caller: Caller,
  { kind, admission }: Target,
  store: ObjectStore,
  { namespace }: NamespacedName,
  sent: KubernetesObject,
  how: WriteHow,
): Promise<KubernetesObject> {
  const placed = withoutDeletion(inNamespace(sent, namespace, kind));
  const managed = await withManagers(caller, placed, undefined, { kind, admission }, how);
  const reviewOf = (object: KubernetesObject) => {
    const { name = "", generateName = "" } = object.metadata;
    const shownName = name === "" ? generateName : name;
    return {
      operation: "CREATE",
      kind,
      subresource: "",
      namespace,
      name: shownName,
      oldObject: undefined,
      how,
      object,
    } as const;
  };
  const admitted = inNamespace(await mutate(admission, caller, reviewOf(managed)), namespace, kind);
  const { name = "", generateName = "" } = admitted.metadata;
  for (let attempt = 1; ; attempt++) {
    const object = kind.lifecycle.begin(caller, admitted);
    await validate(admission, caller, reviewOf(object));
    auditBackend(caller, kind, object);
    try {
      return await store.create(caller, object, how);
    } catch (error) {
      if (error instanceof StaleAdmission) {
        caller.signal.throwIfAborted();
        return createObject(caller, { kind, admission }, store, { namespace, name }, sent, how);
      }
      if (generateName === "" || !isTaken(error, kind)) throw error;
      if (name !== "" || attempt === nameAttempts) throw noNameLeft(kind, object.metadata.name ?? "", error);
    }
  }
}

/** Thrown by a store when a concurrent write has taken what admission allocated. The create starts over. */
export class StaleAdmission extends Error {}

/** Strips extra properties: the key may be an object reference, whose `kind` must not leak through. */
const placeOf = ({ namespace, name }: NamespacedName): NamespacedName => ({ namespace, name });

/** Handles a subresource that creates a separate object, such as a token. */
async function createBelow(
  caller: Caller,
  { kind, subresource, admission }: Target,
  store: ObjectStore,
  { key, wanted, how }: Write,
): Promise<KubernetesObject> {
  const sent = await wanted(undefined);
  const named = placed({ ...sent, metadata: { name: key.name, ...sent.metadata } }, key, kind);
  const object = await withManagers(caller, named, undefined, { kind, subresource, admission }, how);
  const { name: below = "", lifecycle = kind.lifecycle } = subresource ?? {};
  const review = { operation: "CREATE", kind, subresource: below, ...placeOf(key), oldObject: undefined, how } as const;
  const begun = lifecycle.begin(caller, await mutate(admission, caller, { ...review, object }));
  await validate(admission, caller, { ...review, object: begun });
  return store.create(caller, begun, how);
}

/** Whether the error is an AlreadyExists for this kind, rather than, say, for the kind it is stored as. */
function isTaken(error: unknown, { names }: ServedKind): boolean {
  if (!ApiStatusError.isApiStatusError(error)) return false;
  return error.status.reason === "AlreadyExists" && error.status.details?.kind === names.plural;
}

/** kube-apiserver pins the deletion of a namespace to its uid, and admission sees that precondition. */
function withUid(how: DeleteHow, { metadata: { uid } }: KubernetesObject): DeleteHow {
  const { resourceVersion } = how.preconditions ?? {};
  const preconditions = resourceVersion === undefined ? { uid } : { uid, resourceVersion };
  return { ...how, options: { ...how.options, preconditions } };
}

function auditBackend(caller: Caller, { store }: ServedKind, { metadata }: KubernetesObject): void {
  const backend = store?.backendOf?.({ namespace: metadata.namespace ?? "", name: metadata.name ?? "" });
  if (backend) caller.annotate?.(backendObjectAnnotation, `${backend.kind}/${backend.namespace}/${backend.name}`);
}

function noNameLeft(kind: ServedKind, name: string, cause: unknown): ApiStatusError {
  const { status } = alreadyExists(groupResource(kind), name);
  const message = `${status.message}, the server was not able to generate a unique name for the object`;
  return new ApiStatusError({ ...status, message, details: { ...status.details, retryAfterSeconds: 1 } }, { cause });
}

/**
 * Creates the object when an update finds none. A resourceVersion is ignored, and a uid must refer to a different
 * object.
 *
 * @returns `undefined` if it was created concurrently, so the write must be retried as an update
 */
async function createMissing(
  caller: Caller,
  target: Target,
  store: ObjectStore,
  { key, wanted, how }: Write,
): Promise<KubernetesObject | undefined> {
  const { kind } = target;
  const sent = placed(await wanted(undefined), key, kind);
  const { resourceVersion = "", uid = "", ...metadata } = sent.metadata;
  if (resourceVersion !== "") requireRevision(resourceVersion);
  if (uid !== "") {
    const why =
      how.applied === true
        ? `uid mismatch: the provided object specified uid ${uid}, and no existing object was found`
        : failedPrecondition("UID", uid, "");
    throw conflict(groupResource(kind), key.name, why);
  }
  await caller.authorize("create");
  try {
    return await createObject(caller, target, store, key, { ...sent, metadata }, how);
  } catch (error) {
    if (isTaken(error, kind)) return undefined;
    throw error;
  }
}

const wholeObject: Lens = { show: (object) => object, current: (object) => object, put: (_object, view) => view };

/** @returns `undefined` if a concurrent write won */
async function changeObject(
  caller: Caller,
  target: Target,
  live: LiveObject,
  { key, wanted, how }: Write,
): Promise<KubernetesObject | undefined> {
  const { kind, subresource, admission } = target;
  const { lifecycle } = subresource ?? kind;
  const lens = subresource?.lens ?? wholeObject;
  if (live.damage !== undefined) throw live.damage;
  const current = lens.current(live.object);
  const sent = placed(await wanted(current), key, kind);
  const identified = how.patch === true ? withPresentUid(sent, current, target) : sent;
  const object = await withManagers(caller, identified, current, target, how);
  const review = {
    operation: "UPDATE",
    kind,
    subresource: subresource?.name ?? "",
    ...placeOf(key),
    oldObject: subresource?.lens === undefined ? current : withoutManagers(current),
    how,
  } as const;
  const admitted = await mutate(admission, caller, { ...review, object });
  const changed = lens.put(live.object, admitted);
  await checkVersion(live, changed, kind, lifecycle.unconditionalUpdate);
  const next = keepTimes(lifecycle.change(caller, changed, live.object, how), live.object);
  await validate(admission, caller, { ...review, object: lens.show(next) });
  auditBackend(caller, kind, next);
  const written = lifecycle.isOver(next) ? (await live.remove(how, next))?.object : await live.replace(next, how);
  return written === undefined ? undefined : lens.show(written);
}

/** The server's part of an update, where the store applies the kind's rules. */
async function admitChange(
  caller: Caller,
  target: Target,
  oldObject: KubernetesObject,
  { key, wanted, how }: Write,
): Promise<KubernetesObject> {
  const { kind, subresource: { name: subresource = "" } = {}, admission } = target;
  const sent = placed(await wanted(oldObject), key, kind);
  const identified = how.patch === true ? withPresentUid(sent, oldObject, target) : sent;
  const review = { operation: "UPDATE", kind, subresource, ...placeOf(key), oldObject, how } as const;
  const object = await mutate(admission, caller, { ...review, object: identified });
  await validate(admission, caller, { ...review, object });
  return object;
}

/** Views do not include managedFields. */
function withoutManagers(view: KubernetesObject): KubernetesObject {
  const { managedFields: _, ...metadata } = view.metadata;
  return { ...view, metadata };
}

/** Clears any deletion fields that the client set on a new object. */
function withoutDeletion(object: KubernetesObject): KubernetesObject {
  const { deletionTimestamp, deletionGracePeriodSeconds, ...metadata } = object.metadata;
  return deletionTimestamp === undefined && deletionGracePeriodSeconds === undefined ? object : { ...object, metadata };
}

/** Applies defaults and updates managedFields. */
async function withManagers(
  { budget }: Caller,
  object: KubernetesObject,
  current: KubernetesObject | undefined,
  { kind, subresource }: Target,
  how: WriteHow,
): Promise<KubernetesObject> {
  const { lifecycle, fieldManager } = subresource ?? kind;
  // Lens views have no defaults.
  const filled = subresource?.lens === undefined ? (lifecycle.fill?.(object, budget) ?? object) : object;
  if (how.applied === true || fieldManager === undefined) return filled;
  return fieldManager.update(current, filled, how.fieldManager);
}

/**
 * Returns the object with the request's namespace and name.
 *
 * @throws {ApiStatusError} `BadRequest` if the object specifies different ones
 */
export function placed(
  object: KubernetesObject,
  { namespace, name }: NamespacedName,
  kind: ServedKind,
): KubernetesObject {
  const inPlace = inNamespace(object, namespace, kind);
  checkName(inPlace, name);
  return inPlace;
}

function inNamespace(object: KubernetesObject, namespace: string, kind: ServedKind): KubernetesObject {
  const { namespace: sent = "", ...metadata } = object.metadata;
  if (!kind.namespaced) return sent === "" ? object : { ...object, metadata };
  if (sent === namespace) return object;
  if (sent !== "") {
    throw badRequest("the namespace of the provided object does not match the namespace sent on the request");
  }
  return { ...object, metadata: { ...object.metadata, namespace } };
}

function checkName({ metadata }: KubernetesObject, name: string): void {
  const { name: sent = "" } = metadata;
  if (sent === name) return;
  throw badRequest(
    sent === ""
      ? `the name of the object (${name} based on URL) was undeterminable: name must be provided`
      : `the name of the object (${sent}) does not match the name on the URL (${name})`,
  );
}

/**
 * A patch cannot change the uid, and a PUT with a different uid is a conflict. Status patches on custom kinds cannot
 * change metadata at all.
 */
function withPresentUid(
  changed: KubernetesObject,
  current: KubernetesObject,
  { kind, subresource }: Target,
): KubernetesObject {
  const { uid = "", name = "" } = changed.metadata;
  if (uid === "" || uid === current.metadata.uid) return changed;
  if (subresource?.name === "status" && !kind.dialect.hasOwnRoutes) {
    return { ...changed, metadata: { ...changed.metadata, uid: current.metadata.uid } };
  }
  const error: FieldError = {
    type: "FieldValueInvalid",
    field: "metadata.uid",
    value: uid,
    detail: "field is immutable",
  };
  throw invalid({ group: kind.group, kind: kind.names.kind }, name, [error, error]);
}

/** Optimistic concurrency: if the new object has a resourceVersion, it must match the current one. */
async function checkVersion(
  live: LiveObject,
  { metadata }: KubernetesObject,
  kind: ServedKind,
  unconditionalUpdate: boolean,
): Promise<void> {
  const current = live.object;
  const name = current.metadata.name ?? "";
  const { resourceVersion = "", uid = "" } = metadata;
  if (uid !== "" && uid !== current.metadata.uid) {
    throw conflict(groupResource(kind), name, failedPrecondition("UID", uid, current.metadata.uid));
  }
  if (resourceVersion === "" || resourceVersion === "0") {
    if (unconditionalUpdate) return;
    throw invalid({ group: kind.group, kind: kind.names.plural }, name, [
      {
        type: "FieldValueInvalid",
        field: "metadata.resourceVersion",
        value: 0,
        detail: "must be specified for an update",
      },
    ]);
  }
  requireRevision(resourceVersion);
  if (resourceVersion === current.metadata.resourceVersion || (await live.isSameAsAt?.(resourceVersion)) === true)
    return;
  throw conflict(groupResource(kind), name, MODIFIED_SINCE_READ);
}

/**
 * Deletes one object, or marks it for deletion if it cannot be removed yet.
 *
 * @throws {ApiStatusError}
 */
export async function deleteObject(
  caller: Caller,
  target: Target,
  key: NamespacedName,
  how: DeleteHow,
): Promise<DeleteResult> {
  const { kind, admission } = target;
  const store = storeOf(target, "delete");
  for (let attempt = 1; ; attempt++) {
    caller.signal.throwIfAborted();
    const live = await store.read(caller, key);
    if (live === undefined) throw notFound(groupResource(kind), key.name);
    if (live.damage === undefined) checkPreconditions(live.object, how.preconditions, kind);
    else requireNoPreconditions(how, live.damage);
    const marked = live.damage === undefined ? kind.lifecycle.end(live.object, how, caller) : undefined;
    const review: Review = {
      operation: "DELETE",
      kind,
      subresource: "",
      ...placeOf(key),
      ...(how.isOneOfMany === true ? { name: "" } : {}),
      object: undefined,
      oldObject: live.object,
      how: isNamespaceKind(kind) ? withUid(how, live.object) : withGrace(how, marked),
    };
    await admitDeletion(admission, caller, review);
    auditBackend(caller, kind, live.object);
    if (marked === undefined) {
      const result = await live.remove(how);
      if (result !== undefined) {
        if (live.damage !== undefined) {
          caller.warn("the stored data was damaged: the object is deleted without regard to its finalizers");
        }
        return result;
      }
    } else {
      const object = await live.replace(marked, how);
      if (object !== undefined && !kind.lifecycle.isOver(object)) return { done: false, object };
      // With no grace period, the object is removed right after it is marked. Watchers see both events.
      if (object !== undefined && how.dryRun) return { done: true, object };
      if (object !== undefined) return (await (await store.read(caller, key))?.remove(how)) ?? { done: true, object };
    }
    if (attempt === store.maxAttempts) throw conflict(groupResource(kind), key.name, MODIFIED_SINCE_READ);
  }
}

/** Adds the effective grace period to the options that admission sees. */
function withGrace(how: DeleteHow, marked: KubernetesObject | undefined): DeleteHow {
  const gracePeriodSeconds = marked?.metadata.deletionGracePeriodSeconds ?? 0;
  return gracePeriodSeconds === 0 ? how : { ...how, options: { gracePeriodSeconds, ...how.options } };
}

/**
 * Deletes the objects that a list returns (only one page if it has a limit). Stops at the first error, without
 * restoring objects that were already deleted.
 *
 * @returns the listed objects as they were before deletion
 * @throws {ApiStatusError}
 */
export async function deleteObjects(
  caller: Caller,
  target: Target,
  list: ListRequest,
  how: DeleteHow,
): Promise<ListResult> {
  const { kind, admission } = target;
  if (kind.store?.removeAll !== undefined) {
    const review = { operation: "DELETE", kind, subresource: "", name: "", object: undefined, how } as const;
    return kind.store.removeAll(caller, list, how, (oldObject) =>
      admitDeletion(admission, caller, { ...review, namespace: oldObject.metadata.namespace ?? "", oldObject }),
    );
  }
  const listed = await readerOf(target, "deletecollection").list(caller, list);
  const keys = listed.items.map(({ metadata: { namespace = "", name = "" } }) => ({ namespace, name }));
  for (const key of [...(listed.damaged ?? []), ...keys]) {
    try {
      await deleteObject(caller, target, key, { ...how, isOneOfMany: true });
    } catch (error) {
      if (!ApiStatusError.isApiStatusError(error) || error.status.reason !== "NotFound") throw error;
    }
  }
  return listed;
}

/** Preconditions cannot be checked against a corrupt object. */
function requireNoPreconditions({ preconditions }: DeleteHow, damage: ApiStatusError): void {
  if (preconditions?.uid !== undefined || preconditions?.resourceVersion !== undefined) throw damage;
}

/** @throws {ApiStatusError} `Conflict` */
export function checkPreconditions(
  { metadata }: KubernetesObject,
  { uid, resourceVersion }: Preconditions = {},
  kind: ServedKind,
): void {
  const refuse = (what: string, wanted: string, found: string | undefined, maybe: string): ApiStatusError => {
    const name = metadata.name ?? "";
    if (isNamespaceKind(kind)) return conflict(groupResource(kind), name, failedPrecondition(what, wanted, found));
    const why = `the ${what} in the precondition (${wanted}) does not match the ${what} in record (${found})`;
    // Names the kind where other conflicts name the resource.
    const subject = { group: kind.group, resource: kind.names.kind };
    return conflict(subject, name, `${why}. The object might have been ${maybe}`);
  };
  if (uid !== undefined && uid !== metadata.uid) throw refuse("UID", uid, metadata.uid, "deleted and then recreated");
  if (resourceVersion !== undefined && resourceVersion !== metadata.resourceVersion) {
    throw refuse("ResourceVersion", resourceVersion, metadata.resourceVersion, "modified");
  }
}

function failedPrecondition(what: string, asked: string, found: string | undefined): string {
  return `Precondition failed: ${what} in precondition: ${asked}, ${what} in object meta: ${found}`;
}
