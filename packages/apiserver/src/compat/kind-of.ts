/** Serves a `Resource` as a `ServedKind`. Its storage applies all rules, so the server only adds admission. */
import { ApiStatusError, type KubernetesObject, methodNotAllowed, type NamespacedName } from "@slipway/objects";
import { type Dialect, type Form, groupResource, type ServedKind, type Subresource } from "../generic/kinds/kind.ts";
import type { Caller, DeleteHow, Lifecycle, ObjectReader, ObjectStore } from "../generic/kinds/objects.ts";
import type { Verb } from "../generic/request/request-info.ts";
import { aggregatedDialect } from "../generic/serializer/aggregated-dialect.ts";
import { builtInDialect } from "../generic/serializer/built-in-dialect.ts";
import { customDialect } from "../generic/serializer/custom-dialect.ts";
import { scaleForm } from "../generic/serializer/scale-form.ts";
import { kindsByResource, type ObjectForm, type Resource, resourcesByKind } from "./resource.ts";
import { type DeleteRequest, type FullStorage, methods, type RestStorage } from "./rest.ts";

const noRules: Lifecycle = {
  unconditionalUpdate: true,
  begin: (_caller, sent) => sent,
  change: (_caller, next) => next,
  end: () => undefined,
  isOver: () => false,
};

export function kindOf(resource: Resource): ServedKind {
  const known = kindsByResource.get(resource);
  if (known !== undefined) return known;
  const { storage, statusStorage, scaleStorage, subresources = [] } = resource;
  const form = formOf(resource);
  const below = (name: string, own: RestStorage, verbs: readonly Verb[], ownForm?: Form): Subresource => ({
    name,
    verbs: verbsOf(own, verbs),
    form: ownForm,
    lifecycle: noRules,
    source: sourceOf(own, form),
  });
  const usual = ["get", "patch", "update"] as const;
  const kind: ServedKind = {
    ...resource,
    ...sourceOf(storage, form),
    dialect: form.dialect,
    verbs: verbsOf(storage, form.dialect.published.verbs),
    lifecycle: noRules,
    // A copy of what `resourceOf` returned has these, but they belong to the original's storage.
    fieldManager: undefined,
    family: undefined,
    subresources: [
      ...(statusStorage === undefined ? [] : [below("status", statusStorage, usual)]),
      ...(scaleStorage === undefined ? [] : [below("scale", scaleStorage, usual, scaleForm)]),
      ...subresources.map((own) => below(own.name, own.storage, own.verbs, own.form && formOf(own.form))),
    ],
  };
  kindsByResource.set(resource, kind);
  resourcesByKind.set(kind, resource);
  return kind;
}

export function formOf(form: ObjectForm): Form {
  return { ...form, dialect: dialectOf(form) };
}

function dialectOf({ message, bodyRefusal, missingKind, order, dialect }: ObjectForm & Partial<Form>): Dialect {
  const isTyped = order === "typed";
  const fills = missingKind === "fill";
  if (dialect?.hasOwnRoutes === isTyped && fills === isTyped) return dialect;
  if (message !== undefined) return builtInDialect(message, bodyRefusal);
  const { readBody, readPatched } = fills ? aggregatedDialect : customDialect;
  return { ...(isTyped ? aggregatedDialect : customDialect), readBody, readPatched };
}

function verbsOf(storage: RestStorage, verbs: readonly Verb[]): Verb[] {
  return verbs.filter((verb) => storage[methods[verb]] !== undefined);
}

function sourceOf(storage: RestStorage, form: Form): { readonly reader: ObjectReader; readonly store: ObjectStore } {
  const able = <Of extends Verb>(verb: Of): Pick<FullStorage, (typeof methods)[Of]> => {
    if (storage[methods[verb]] === undefined) throw methodNotAllowed(groupResource(form), verb);
    return storage as FullStorage;
  };
  /** Any other NotFound, such as that of a namespace, is passed on. */
  const ifMissing = (error: unknown): undefined => {
    const status = ApiStatusError.isApiStatusError(error) ? error.status : undefined;
    if (status?.reason !== "NotFound" || status.details?.kind !== form.names.plural) throw error;
    return undefined;
  };
  const get = (caller: Caller, key: NamespacedName, resourceVersion?: string): Promise<KubernetesObject | undefined> =>
    storage.get(caller, keyOf(key), { resourceVersion }).catch(ifMissing);
  const update: NonNullable<ObjectStore["update"]> = (
    caller,
    key,
    change,
    { dryRun, fieldManager, patch = false, sets },
  ) => {
    const request = { dryRun, fieldManager, patch, ...(sets && { sets }) };
    return able("update").update(caller, keyOf(key), change, request).catch(ifMissing);
  };
  return {
    reader: {
      get,
      list: (caller, request) => able("list").list(caller, request),
      watch: (caller, request) => able("watch").watch(caller, request),
      ...(storage.count && { count: storage.count.bind(storage) }),
    },
    store: {
      create: (caller, object, { dryRun, fieldManager }) =>
        able("create").create(caller, object, { dryRun, fieldManager }),
      update,
      removeAll: (caller, list, how, admit) =>
        able("deletecollection").deleteCollection(caller, list, deleteRequest(how), admit),
      async read(caller, key) {
        const object = await get(caller, key);
        return (
          object && {
            object,
            replace: (next, how) => update(caller, key, async () => next, how),
            remove: (how) => able("delete").delete(caller, keyOf(key), deleteRequest(how)),
          }
        );
      },
    },
  };
}

function keyOf({ namespace, name }: NamespacedName): NamespacedName {
  return { namespace, name };
}

function deleteRequest({
  dryRun,
  fieldManager,
  gracePeriodSeconds,
  preconditions,
  propagationPolicy,
}: DeleteHow): DeleteRequest {
  return { dryRun, fieldManager, options: { gracePeriodSeconds, preconditions, propagationPolicy } };
}
