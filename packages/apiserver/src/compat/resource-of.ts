/** Presents a `ServedKind` as a `Resource`. */
import { Budget, notFound } from "@slipway/objects";
import type { AdmissionStep } from "../generic/admission/chain.ts";
import { type Form, groupResource, type ServedKind, type Subresource } from "../generic/kinds/kind.ts";
import type { Caller } from "../generic/kinds/objects.ts";
import {
  checkPreconditions,
  deleteObject,
  deleteObjects,
  readerOf,
  writeObject,
} from "../generic/registry/write-object.ts";
import { kindsByResource, type ObjectForm, type Resource, resourcesByKind } from "./resource.ts";
import { type FullStorage, methods, type RequestContext, type RestStorage } from "./rest.ts";

export function resourceOf(kind: ServedKind): Resource {
  const known = resourcesByKind.get(kind);
  if (known !== undefined) return known;
  const below = (kind.subresources ?? [])
    .filter(({ verbs, perform }) => perform === undefined && verbs.some((verb) => verb === "get" || verb === "update"))
    .map((subresource) => ({
      name: subresource.name,
      form: subresource.form && objectFormOf(subresource.form),
      storage: offeredStorage(kind, subresource),
      verbs: subresource.verbs.filter((verb) => verb === "get" || verb === "patch" || verb === "update"),
    }));
  const resource: Resource = {
    ...kind,
    ...objectFormOf(kind),
    message: "type" in kind.openApi ? kind.openApi.type : undefined,
    storage: offeredStorage(kind),
    statusStorage: below.find(({ name }) => name === "status")?.storage,
    scaleStorage: below.find(({ name }) => name === "scale")?.storage,
    subresources: below.filter(({ name }) => name !== "status" && name !== "scale"),
    openApi: { schema: { type: "object" }, ...kind.openApi },
  };
  resourcesByKind.set(kind, resource);
  kindsByResource.set(resource, kind);
  return resource;
}

function objectFormOf(form: Form): ObjectForm {
  return form.dialect.hasOwnRoutes
    ? { ...form, missingKind: "fill", order: "typed" }
    : { ...form, missingKind: "refuse", order: "sorted" };
}

/** Only the methods that the verbs allow. */
function offeredStorage(kind: ServedKind, subresource?: Subresource): RestStorage {
  const all = storageOf(kind, subresource);
  const names = (subresource ?? kind).verbs.map((verb) => methods[verb]);
  const counts = subresource === undefined && kind.reader?.count !== undefined;
  return {
    get: all.get,
    ...Object.fromEntries(names.map((name) => [name, all[name]])),
    ...(counts && { count: all.count }),
  };
}

/** A storage is below admission, so these writes pass none. */
export function storageOf(kind: ServedKind, subresource?: Subresource): FullStorage {
  const target = { kind, subresource, admission: [] };
  return {
    async get(context, key, request) {
      const found = await readerOf(target, "get").get(callerOf(context), key, request?.resourceVersion);
      if (found === undefined) throw notFound(groupResource(kind), key.name);
      return subresource?.lens?.show(found) ?? found;
    },
    list: (context, request) => readerOf(target, "list").list(callerOf(context), request),
    watch: (context, request) => readerOf(target, "watch").watch(callerOf(context), request),
    count: async () => (await kind.reader?.count?.()) ?? -1,
    async create(context, object, how) {
      const key = { namespace: object.metadata.namespace ?? "", name: "" };
      return (await writeObject(callerOf(context), target, { key, creates: "always", wanted: () => object, how }))
        .object;
    },
    async update(context, key, change, { preconditions, ...how }) {
      const wanted = (current: Parameters<typeof change>[0]): ReturnType<typeof change> => {
        checkPreconditions(current, preconditions, kind);
        return change(current);
      };
      return (await writeObject(callerOf(context), target, { key, creates: "never", wanted, how })).object;
    },
    delete: (context, key, { options, ...how }) => deleteObject(callerOf(context), target, key, { ...how, ...options }),
    deleteCollection(context, list, { options, ...how }, admit) {
      const validate: NonNullable<AdmissionStep["validate"]> = async (_caller, { oldObject }) =>
        oldObject && admit(oldObject);
      return deleteObjects(callerOf(context), { kind, admission: [{ validate }] }, list, { ...how, ...options });
    },
  };
}

/** A context that came from the server is a whole `Caller` already. */
export function callerOf(context: RequestContext): Caller {
  const { user, signal, warn } = context;
  return { budget: new Budget(), authorize: async () => {}, ...context, user, signal, warn };
}
