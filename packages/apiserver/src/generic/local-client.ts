import type { NamespacedName } from "@slipway/objects";
import {
  type ApiResource,
  Budget,
  byCodeUnit,
  formatApiVersion,
  formatJson,
  type GroupVersionKind,
  type JsonObject,
  type KubeClient,
  type KubernetesObject,
  type ListOptions,
  methodNotAllowed,
  type ObjectRef,
  parseApiVersion,
  type RequestOptions,
  SlipwayError,
  type UserInfo,
  type WatchEvent,
  type WatchOptions,
  type WriteOptions,
} from "@slipway/objects";
import { type AbortScope, abortScope } from "@slipway/objects/cluster";
import { type Authorizer, requestedName, requireAccess } from "./auth/authorization.ts";
import { impersonated } from "./auth/impersonation.ts";
import type { Catalog, Offer } from "./catalog.ts";
import { listRequest, writeOptions } from "./handlers/options.ts";
import { groupResource, isNamespaceKind, type ServedKind } from "./kinds/kind.ts";
import type { Caller, WriteHow } from "./kinds/objects.ts";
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

/** The field manager of a write that names none. */
const userAgent = "slipway";

/** What a local client needs of a server. */
type LocalServer = Pick<ApiServer, "admission" | "authorize" | "catalog">;

/**
 * An in-process client. Requests go through the same decoding, admission and storage as over HTTP. It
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
  /** Authorizes a request. The key in the result has no namespace if the kind has none. */
  const resolve = async (
    of: GroupVersionKind,
    verb: Verb,
    asked: NamespacedName & Pick<ObjectRef, "subresource">,
  ): Promise<{ readonly target: Target; readonly key: NamespacedName }> => {
    const kind = findKind(server.catalog.kinds, of);
    if (kind.namespaced && asked.namespace === "" && verb !== "list" && verb !== "watch") throw namespaceMissing(of);
    const key = { namespace: kind.namespaced ? asked.namespace : "", name: asked.name };
    await authorize(kind, verb, { ...key, subresource: asked.subresource });
    const subresource = kind.subresources?.find(({ name }) => name === asked.subresource);
    if (asked.subresource !== undefined && subresource === undefined)
      throw notServed(`${of.kind}/${asked.subresource}`, of);
    const target = { kind, subresource, admission: server.admission };
    requireVerb(target, verb);
    return { target, key };
  };
  /** Authorizes a list or a watch, and parses its options as those of a URL. */
  const select = async (kind: GroupVersionKind, verb: "list" | "watch", options: ListOptions = {}) => {
    const { namespace = "", labelSelector, fieldSelector, resourceVersion, resourceVersionMatch } = options;
    const query = queryOf({ labelSelector, fieldSelector, resourceVersion, resourceVersionMatch });
    const { target, key } = await resolve(kind, verb, { namespace, name: requestedName({ verb, name: "", query }) });
    return { reader: readerOf(target, verb), request: listRequest({ ...key, name: "", query }) };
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
      const { reader, request } = await select(kind, "watch", options);
      const serving = abortScope([signal, ended]);
      if (serving.signal.aborted) return;
      const events = reader.watch(callerOf(serving), { ...request, sendInitialEvents: options?.sendInitialEvents });
      for await (const event of events) {
        if (signal.aborted) return;
        yield event;
      }
    } finally {
      end();
    }
  }
  return {
    as: (other) => localClient(server, impersonated(other), server.authorize),
    async get(ref, options) {
      const { target, key } = await resolve(ref, "get", ref);
      const object = await readerOf(target, "get").get(callerOf(options), key);
      return object && (target.subresource?.lens?.show(object) ?? object);
    },
    async list(kind, options) {
      const { reader, request } = await select(kind, "list", options);
      const { items, resourceVersion } = await reader.list(callerOf(options), request);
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
      const { kind: served, ended } = findOffer(server.catalog, kind);
      const followed = await (await select(kind, "watch")).reader.follow?.(listener);
      if (followed === undefined) throw methodNotAllowed(groupResource(served), "watch");
      return Object.assign(followed, { ended });
    },
    async create(object, options) {
      const { target, key } = await resolve(kindOf(object), "create", { ...keyOf(object), name: "" });
      const sent = decode(object, target);
      const write: Write = { key, creates: "always", wanted: () => sent, how: howOf("CreateOptions", options) };
      return (await writeObject(callerOf(options), target, write)).object;
    },
    async update(object, options) {
      const { target, key } = await resolve(kindOf(object), "update", keyOf(object));
      const sent = decode(object, target);
      const creates = target.kind.createOnUpdate === true ? "if missing" : "never";
      const write: Write = { key, creates, wanted: () => sent, how: howOf("UpdateOptions", options) };
      const caller = callerOf(options, (verb) => authorize(target.kind, verb, key));
      return (await writeObject(caller, target, write)).object;
    },
    async apply(object, options) {
      const { fieldManager: manager, force = false, subresource: below } = options;
      const { target, key } = await resolve(kindOf(object), "patch", { ...keyOf(object), subresource: below });
      const { kind, subresource } = target;
      const { fieldManager } = subresource ?? kind;
      if (fieldManager === undefined) throw methodNotAllowed(groupResource(kind), "apply");
      const form = formOf(target);
      const write: Write = {
        key,
        creates: subresource === undefined && kind.verbs.includes("create") ? "if missing" : "never",
        wanted: async (current) =>
          form.dialect.readApplied(await fieldManager.apply(current, object, { manager, force }), form),
        how: { ...howOf("ApplyOptions", options), patch: true, applied: true, sets: () => object },
      };
      const caller = callerOf(options, (verb) => authorize(kind, verb, key));
      return (await writeObject(caller, target, write)).object;
    },
    async patch(ref, operations, options) {
      const { target, key } = await resolve(ref, "patch", ref);
      const patch = readJsonPatchBody(formatJson(operations.map((operation): JsonObject => ({ ...operation }))));
      const caller = callerOf(options);
      const write: Write = {
        key,
        creates: "never",
        wanted: (current: KubernetesObject) => readPatched(patch, current, formOf(target), caller.budget).object,
        how: { ...howOf("PatchOptions", options), patch: true, sets: () => patch.sets },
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
          ...aliasesOf(names),
        }));
    },
    async delete(ref, options) {
      const { target, key } = await resolve(ref, "delete", { ...ref, subresource: undefined });
      const result = await deleteObject(callerOf(options), target, key, {
        dryRun: options?.dryRun ?? false,
        fieldManager: options?.fieldManager ?? userAgent,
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

function namespaceMissing({ kind }: GroupVersionKind): SlipwayError {
  return new SlipwayError(`${kind}: the namespace is missing. Objects of this kind are in namespaces: name one.`, {
    code: "INVALID_OBJECT",
  });
}

function kindOf({ apiVersion, kind }: KubernetesObject): GroupVersionKind {
  return { ...parseApiVersion(apiVersion), kind };
}

function keyOf({ metadata: { namespace = "", name = "" } }: KubernetesObject): NamespacedName {
  return { namespace, name };
}

function aliasesOf({ kind, singular, shortNames = [] }: ServedKind["names"]): Pick<ApiResource, "aliases"> {
  const aliases = [singular, ...shortNames].filter((name) => name !== "" && name !== kind.toLowerCase());
  return aliases.length === 0 ? {} : { aliases };
}

/** Reads an object as the body of a request is read: unknown fields are dropped, and wrong types are refused. */
function decode(object: KubernetesObject, target: Target): KubernetesObject {
  const form = formOf(target);
  const bytes = new TextEncoder().encode(formatJson(object));
  return form.dialect.readBody({ bytes, type: "application/json", validation: "Ignore" }, form).object;
}

function queryOf(parameters: Readonly<Record<string, string | undefined>>): URLSearchParams {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(parameters)) if (value !== undefined) query.set(name, value);
  return query;
}

function howOf(kind: Parameters<typeof writeOptions>[0], { dryRun, fieldManager }: WriteOptions = {}): WriteHow {
  return writeOptions(kind, queryOf({ dryRun: dryRun === true ? "All" : undefined, fieldManager }), userAgent);
}
