import {
  type Caller,
  type LabelMatcher,
  type ListRequest,
  type ListResult,
  type ObjectReader,
  type RestEvent,
  RoleIndex,
  type WatchRequest,
} from "@slipway/apiserver/generic";
import {
  type ApiResource,
  ApiStatusError,
  expired,
  failure,
  type GroupVersionKind,
  type KubernetesObject,
  type NamespacedName,
  type UserInfo,
} from "@slipway/objects";
import { abortScope } from "@slipway/objects/cluster";
import { tenantPrefix as prefix } from "../derived-names.ts";
import { apiVersion, group, privilegedGroups } from "./names.ts";
import { Views, type ViewsOptions, viewedMetadata } from "./views.ts";

const resource = "tenantnamespaces";
const namespaceKind: GroupVersionKind = { group: "", version: "v1", kind: "Namespace" };
const roleKinds = ["ClusterRole", "ClusterRoleBinding", "Role", "RoleBinding"];
/** The API server sets this label on every namespace, and nobody can change it. */
const nameLabel = "kubernetes.io/metadata.name";

interface OpenWatch {
  readonly user: UserInfo;
  /** The tenants that this watch reports. */
  readonly seen: Set<string>;
  readonly expire: () => void;
}

/**
 * The namespaces of tenants. A user sees those in which they may read at least one namespaced resource.
 */
export class TenantNamespaces implements ObjectReader, Disposable {
  readonly #views: Views;
  #roles = new RoleIndex();
  readonly #options: ViewsOptions;
  readonly #watches = new Set<OpenWatch>();

  constructor(options: ViewsOptions) {
    this.#options = options;
    this.#views = new Views(
      {
        resource: { group, resource },
        namespaced: false,
        viewed: { kind: namespaceKind },
        show: (namespace) =>
          namespace.metadata.name?.startsWith(prefix) === true
            ? { kind: "TenantNamespace", apiVersion, metadata: viewedMetadata(namespace) }
            : undefined,
        // The ClusterRole of cozystack-api covers RoleBindings only.
        others: roleKinds.map((kind) => ({
          kind: { group: "rbac.authorization.k8s.io", version: "v1", kind },
          optional: kind !== "RoleBinding",
        })),
        onOther: ({ object, before }) => {
          if (object !== undefined) this.#roles.put(object);
          else if (before !== undefined) this.#roles.remove(before);
          this.#compare().catch((error: unknown) => options.host.logError(`watch of ${resource}`, error));
        },
        onLost: () => {
          this.#roles = new RoleIndex();
        },
      },
      options,
    );
  }

  async get(caller: Caller, key: NamespacedName, notOlderThan?: string): Promise<KubernetesObject | undefined> {
    if (!key.name.startsWith(prefix)) return undefined;
    await this.#views.ready();
    const isVisible = await this.#visibility(caller.user);
    // Do not reveal whether it exists to a user who may not see it.
    if (!isVisible(key.name)) throw accessDenied(key.name);
    return this.#views.get(caller, key, notOlderThan);
  }

  async list(caller: Caller, request: ListRequest): Promise<ListResult> {
    await this.#views.ready();
    const isVisible = await this.#visibility(caller.user);
    // Filter before paging: a continue token names the last item of its page.
    const matches: LabelMatcher["matches"] = (labels) =>
      isVisible(labels[nameLabel] ?? "") && request.labels.matches(labels);
    return this.#views.list(caller, { ...request, labels: { ...request.labels, empty: false, matches } });
  }

  watch(caller: Caller, request: WatchRequest): AsyncIterable<RestEvent> {
    const scope = abortScope(caller.signal);
    return this.#visible(caller.user, this.#views.watch({ ...caller, signal: scope.signal }, request), scope.end);
  }

  [Symbol.dispose](): void {
    this.#views[Symbol.dispose]();
  }

  /** Gaining or losing access changes no namespace, so the user's watches are ended to force a new list. */
  async *#visible(user: UserInfo, events: AsyncIterable<RestEvent>, end: () => void): AsyncGenerator<RestEvent> {
    await this.#views.ready();
    const isVisible = await this.#visibility(user);
    let isExpired = false;
    const expire = (): void => {
      isExpired = true;
      end();
    };
    const names = this.#views.present.map(({ metadata }) => metadata.name ?? "");
    const watch: OpenWatch = { user, seen: new Set(names.filter(isVisible)), expire };
    this.#watches.add(watch);
    try {
      for await (const event of events) {
        if (isExpired) break;
        if (event.type === "BOOKMARK") {
          yield event;
          continue;
        }
        const { name = "" } = event.object.metadata;
        if (!watch.seen.has(name) && !(await this.#visibility(user))(name)) continue;
        if (event.type === "DELETED") watch.seen.delete(name);
        else watch.seen.add(name);
        yield event;
      }
      if (isExpired) throw expired("the tenants that you may see have changed; list again and watch from there");
    } finally {
      this.#watches.delete(watch);
      end();
    }
  }

  async #compare(): Promise<void> {
    if (this.#watches.size === 0) return;
    const names = this.#views.present.map(({ metadata }) => metadata.name ?? "");
    for (const { user, seen, expire } of [...this.#watches]) {
      const isVisible = await this.#visibility(user);
      if (names.some((name) => isVisible(name) !== seen.has(name))) expire();
    }
  }

  async #visibility(user: UserInfo): Promise<(namespace: string) => boolean> {
    if (privilegedGroups.some((name) => user.groups.includes(name))) return () => true;
    const kinds = await this.#options.client.kinds();
    const everywhere = this.#roles.rulesFor(user, "");
    if (everywhere.rules.some((rule) => readsNamespaced(rule, kinds))) return () => true;
    return (namespace) => {
      if (!this.#roles.isBoundIn(user, namespace)) return false;
      const { rules, problems } = this.#roles.rulesFor(user, namespace);
      // As in Cozystack, a binding to a role that does not exist yet counts as membership.
      return problems.length > everywhere.problems.length || rules.some((rule) => readsNamespaced(rule, kinds));
    };
  }
}

/** Cozystack's console lists with a selector for the current tenant, but expects all tenants, for its picker. */
export function ignoringLabelSelectors(reader: ObjectReader): ObjectReader {
  return {
    get: (...asked) => reader.get(...asked),
    watch: (...asked) => reader.watch(...asked),
    list(caller, request) {
      if (!request.labels.empty) caller.warn("the label selector is ignored because of --cozystack-compatibility");
      return reader.list(caller, { ...request, labels: { empty: true, text: "", matches: () => true } });
    },
  };
}

type Rule = ReturnType<RoleIndex["rulesFor"]>["rules"][number];

/** Rules for cluster-scoped resources, for URLs and for resources that the cluster does not serve reveal no tenant. */
function readsNamespaced({ verbs, apiGroups, resources }: Rule, kinds: readonly ApiResource[]): boolean {
  const covers = (granted: readonly string[], name: string): boolean => granted.includes("*") || granted.includes(name);
  return (
    ["get", "list", "watch"].some((verb) => covers(verbs, verb)) &&
    kinds.some((kind) => kind.namespaced && covers(apiGroups, kind.group) && covers(resources, kind.resource))
  );
}

function accessDenied(name: string): ApiStatusError {
  const message = `${resource}.${group} ${JSON.stringify(name)} is forbidden: access denied`;
  return new ApiStatusError(failure("Forbidden", message, { name, group, kind: resource }));
}
