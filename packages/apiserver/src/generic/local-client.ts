import type { NamespacedName } from "@slipway/objects";
import {
  Budget,
  badRequest,
  byCodeUnit,
  formatApiVersion,
  formatJson,
  type GroupVersionKind,
  type JsonObject,
  type KubeClient,
  type KubernetesObject,
  methodNotAllowed,
  type ObjectRef,
  type ObjectSelection,
  parseApiVersion,
  parseFieldSelector,
  parseLabelSelector,
  type RequestOptions,
  SlipwayError,
  type UserInfo,
  type WatchEvent,
  type WatchOptions,
  type WriteOptions,
} from "@slipway/objects";
import { type AbortScope, abortScope } from "@slipway/objects/cluster";
import { type Authorizer, requireAccess } from "./auth/authorization.ts";
import type { Catalog, Offer } from "./catalog.ts";
import { groupResource, isNamespaceKind, type ServedKind } from "./kinds/kind.ts";
import type { Caller, ListRequest, WriteHow } from "./kinds/objects.ts";
import { compareVersions } from "./kinds/version-priority.ts";
import {
  deleteObject,
  formOf,
  readerOf,
  requireVerb,
  type Target,
  type Write,
  writeObject,
} from "./registry/write-object.ts";
import type { Verb } from "./request/request-info.ts";
import { scopedWatch } from "./request/scoped-watch.ts";
import { readJsonPatchBody, readPatched } from "./serializer/patches.ts";
import type { ApiServer } from "./server.ts";

/** What a local client needs of a server. */
type LocalServer = Pick<ApiServer, "admission" | "authorize" | "catalog">;

/**
 * An in-process client. Requests go through the same admission and storage as over HTTP, but are not serialized. It
 * acts as `user` and bypasses authorization, so give it only to trusted code. Clients returned by {@link KubeClient.as}
 * are authorized normally.
 */
export function createLocalClient(server: LocalServer, user: UserInfo): Required<KubeClient> {
  return localClient(server, user, () => true);
}

function localClient(server: LocalServer, user: UserInfo, authorizer: Authorizer): Required<KubeClient> {
  const callerOf = (options?: RequestOptions, authorize: Caller["authorize"] = async () => {}): Caller => {
    options?.signal?.throwIfAborted();
    const { signal = new AbortController().signal } = options ?? {};
    return { user, signal, warn: () => {}, ignoresWarnings: true, budget: new Budget(), authorize };
  };
  const authorize = (
    kind: ServedKind,
    verb: Verb,
    { namespace, name, subresource = "" }: NamespacedName & Pick<ObjectRef, "subresource">,
  ): Promise<void> =>
    requireAccess(authorizer, user, {
      isResource: true,
      verb,
      apiGroup: kind.group,
      apiVersion: kind.version,
      resource: kind.names.plural,
      subresource,
      namespace: isNamespaceKind(kind) ? name : namespace, // as in its address
      name,
    });
  const targetOf = async (
    of: GroupVersionKind,
    verb: Verb,
    key: NamespacedName & Pick<ObjectRef, "subresource">,
  ): Promise<Target> => {
    const kind = findKind(server.catalog.kinds, of);
    await authorize(kind, verb, key);
    const subresource = kind.subresources?.find(({ name }) => name === key.subresource);
    if (key.subresource !== undefined && subresource === undefined)
      throw notServed(`${of.kind}/${key.subresource}`, of);
    const target = { kind, subresource, admission: server.admission };
    requireVerb(target, verb);
    return target;
  };
  /** Ends when the kind is replaced or withdrawn, because its reader would go on pruning objects to the former schema. */
  async function* watchEvents(
    kind: GroupVersionKind,
    options: WatchOptions | undefined,
    { signal, end }: AbortScope,
  ): AsyncGenerator<WatchEvent, undefined> {
    try {
      if (signal.aborted) return;
      const { ended } = findOffer(server.catalog, kind);
      const reader = readerOf(await targetOf(kind, "watch", placeOf(options)), "watch");
      const serving = abortScope([signal, ended]);
      if (serving.signal.aborted) return;
      const events = reader.watch(callerOf(serving), {
        ...selection(options),
        resourceVersion: options?.resourceVersion,
        sendInitialEvents: options?.sendInitialEvents,
      });
      for await (const event of events) {
        if (signal.aborted) return;
        yield event;
      }
    } finally {
      end();
    }
  }
  return {
    as: (other) => localClient(server, other, server.authorize),
    async get(ref, options) {
      const target = await targetOf(ref, "get", ref);
      const object = await readerOf(target, "get").get(callerOf(options), ref);
      return object && (target.subresource?.lens?.show(object) ?? object);
    },
    async list(kind, options) {
      const reader = readerOf(await targetOf(kind, "list", placeOf(options)), "list");
      const { items, resourceVersion } = await reader.list(callerOf(options), {
        ...selection(options),
        resourceVersion: options?.resourceVersion,
        resourceVersionMatch: options?.resourceVersionMatch,
      });
      return { items, resourceVersion };
    },
    async listMetadata(kind, options) {
      const { items, resourceVersion } = await this.list(kind, options);
      return {
        items: items.map(({ apiVersion, kind, metadata }) => ({ apiVersion, kind, metadata })),
        resourceVersion,
      };
    },
    watch: (kind, options) => scopedWatch(options?.signal, (scope) => watchEvents(kind, options, scope)),
    async follow(kind, listener) {
      const { ended } = findOffer(server.catalog, kind);
      const { kind: served } = await targetOf(kind, "watch", placeOf(undefined));
      const followed = await served.reader?.follow?.(listener);
      if (followed === undefined) throw methodNotAllowed(groupResource(served), "watch");
      return Object.assign(followed, { ended });
    },
    async create(object, options) {
      const key = keyOf(object);
      const target = await targetOf(kindOf(object), "create", { ...key, name: "" });
      const write: Write = { key, creates: "always", wanted: () => object, how: howOf(options) };
      return (await writeObject(callerOf(options), target, write)).object;
    },
    async update(object, options) {
      const key = keyOf(object);
      const target = await targetOf(kindOf(object), "update", key);
      const write: Write = { key, creates: "never", wanted: () => object, how: howOf(options) };
      return (await writeObject(callerOf(options), target, write)).object;
    },
    async apply(object, { fieldManager: manager, force = false, subresource: below, ...options }) {
      const key = keyOf(object);
      const target = await targetOf(kindOf(object), "patch", { ...key, subresource: below });
      const { kind, subresource } = target;
      const { fieldManager } = subresource ?? kind;
      if (fieldManager === undefined) throw methodNotAllowed(groupResource(kind), "apply");
      const form = formOf(target);
      const write: Write = {
        key,
        creates: subresource === undefined && kind.verbs.includes("create") ? "if missing" : "never",
        wanted: async (current) =>
          form.dialect.readApplied(await fieldManager.apply(current, object, { manager, force }), form),
        how: { ...howOf(options), fieldManager: manager, patch: true, applied: true, sets: () => object },
      };
      const caller = callerOf(options, (verb) => authorize(kind, verb, key));
      return (await writeObject(caller, target, write)).object;
    },
    async patch(ref, operations, options) {
      const target = await targetOf(ref, "patch", ref);
      const patch = readJsonPatchBody(formatJson(operations.map((operation): JsonObject => ({ ...operation }))));
      const caller = callerOf(options);
      const write: Write = {
        key: keyOfRef(ref),
        creates: "never",
        wanted: (current: KubernetesObject) => readPatched(patch, current, formOf(target), caller.budget).object,
        how: { ...howOf(options), patch: true, sets: () => patch.sets },
      };
      return (await writeObject(caller, target, write)).object;
    },
    async kinds() {
      return server.catalog.kinds
        .toSorted((a, b) => byCodeUnit(a.group, b.group) || compareVersions(a.version, b.version))
        .map(({ group, version, names, namespaced, verbs }) => ({
          group,
          version,
          kind: names.kind,
          resource: names.plural,
          namespaced,
          verbs,
        }));
    },
    async delete(ref, options) {
      const result = await deleteObject(callerOf(options), await targetOf(ref, "delete", ref), keyOfRef(ref), {
        ...howOf(options),
        preconditions: options?.preconditions,
        propagationPolicy: options?.propagationPolicy,
        gracePeriodSeconds: options?.gracePeriodSeconds,
      });
      return result.done ? undefined : result.object;
    },
  };
}

function findKind(kinds: readonly ServedKind[], kind: GroupVersionKind): ServedKind {
  const found = kinds.find(
    ({ group, version, names }) => group === kind.group && version === kind.version && names.kind === kind.kind,
  );
  if (found !== undefined) return found;
  throw notServed(kind.kind, kind);
}

function findOffer(catalog: Catalog, kind: GroupVersionKind): Offer {
  const offer = catalog.find(kind.group, kind.version, findKind(catalog.kinds, kind).names.plural);
  if (offer === undefined) throw notServed(kind.kind, kind);
  return offer;
}

function notServed(what: string, { group, version }: GroupVersionKind): SlipwayError {
  const name = `${what} in ${formatApiVersion(group, version)}`;
  return new SlipwayError(`${name}: no such kind is served here. Serve it before using it.`, {
    code: "INVALID_OBJECT",
  });
}

function kindOf({ apiVersion, kind }: KubernetesObject): GroupVersionKind {
  return { ...parseApiVersion(apiVersion), kind };
}

function keyOf({ metadata: { namespace = "", name = "" } }: KubernetesObject): NamespacedName {
  return { namespace, name };
}

/** The key for a list or watch: a namespace without a name. */
function placeOf(options: ObjectSelection | undefined): NamespacedName {
  return { namespace: options?.namespace ?? "", name: "" };
}

/** Copies only namespace and name, because the key is later merged with the request's review attributes. */
function keyOfRef({ namespace, name }: ObjectRef): NamespacedName {
  return { namespace, name };
}

function selection(options: ObjectSelection | undefined): ListRequest {
  return {
    namespace: options?.namespace ?? "",
    labels: parseSelector(parseLabelSelector, options?.labelSelector),
    fields: parseSelector(parseFieldSelector, options?.fieldSelector),
  };
}

/** An unparsable selector is a BadRequest, as it is over HTTP. */
function parseSelector<T>(parse: (text: string) => T, text: string | undefined): T {
  try {
    return parse(text ?? "");
  } catch (error) {
    if (SlipwayError.isSlipwayError(error) && error.code === "INVALID_SELECTOR") throw badRequest(error.message);
    throw error;
  }
}

function howOf(options: WriteOptions | undefined): WriteHow {
  return { dryRun: options?.dryRun ?? false, fieldManager: options?.fieldManager ?? "slipway" };
}
