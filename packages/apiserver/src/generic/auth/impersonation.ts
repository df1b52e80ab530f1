import {
  ApiStatusError,
  BoundedCache,
  badRequest,
  byCodeUnit,
  dns1123Subdomain,
  goQuote,
  type UserInfo,
} from "@slipway/objects";
import { type ApiRequest, headerValues } from "../request/request.ts";
import { withAuthenticated } from "./authentication.ts";
import {
  type Access,
  type Authorizer,
  accessRefused,
  mastersGroup,
  type ResourceAccess,
  requireAccess,
} from "./authorization.ts";
import { extraValues } from "./front-proxy.ts";
import { parseServiceAccountUser, serviceAccountGroups } from "./service-account.ts";

/** Returns the effective user of a request: the impersonated user if there is one, otherwise the sender. */
export type Impersonation = (request: ApiRequest, sender: UserInfo, access: Access) => Promise<UserInfo>;

/** Size limit for the cache of each sender's last successful mode, in characters of user names. */
const cacheSize = 1_000_000;

/**
 * Handles the `Impersonate-` headers (`kubectl --as`). The sender needs permission to impersonate each attribute of the
 * user.
 *
 * Several modes can grant this, and the first that succeeds is used. If none does, the error comes from the sender's
 * last successful mode, or else from the first mode.
 *
 * @see Kubernetes, "User impersonation", and KEP-5284 for constrained impersonation
 */
export function impersonation(authorizer: Authorizer): Impersonation {
  const lastWays = new BoundedCache<Way>(cacheSize);
  return async (request, sender, access) => {
    const wanted = wantedUser(request);
    if (wanted === undefined) return sender;
    const last = lastWays.get(sender.name);
    const order = last === undefined ? ways : [last, ...ways.filter((way) => way !== last)];
    let refusal: ApiStatusError | undefined;
    for (const way of order) {
      if (!way.isFor(wanted, sender)) continue;
      try {
        const user = await actAs({ authorizer, sender, way }, wanted, access);
        lastWays.set(sender.name, way);
        return user;
      } catch (error) {
        if (!ApiStatusError.isApiStatusError(error)) throw error;
        refusal ??= error;
      }
    }
    throw refusal ?? accessRefused(sender, access);
  };
}

const headers = {
  user: "impersonate-user",
  uid: "impersonate-uid",
  group: "impersonate-group",
  extra: "impersonate-extra-",
};

/**
 * Returns the user named in the headers, or `undefined` if there is none.
 *
 * @throws {ApiStatusError} `BadRequest` if other attributes are given without a user name
 */
function wantedUser(request: ApiRequest): UserInfo | undefined {
  const [name = ""] = headerValues(request, headers.user);
  const [uid = ""] = headerValues(request, headers.uid);
  const groups = headerValues(request, headers.group);
  const extra = extraValues(request, [headers.extra]);
  if (name !== "") return { name, ...(uid === "" ? {} : { uid }), groups, ...(extra === undefined ? {} : { extra }) };
  if (uid === "" && groups.length === 0 && extra === undefined) return undefined;
  throw badRequest(`requested ${goUser({ name, uid, groups, extra })} without impersonating a user name`);
}

/** As Go's `%#v` prints a user. */
function goUser({ name, uid = "", groups, extra }: UserInfo): string {
  const list = (texts: readonly string[]): string =>
    texts.length === 0 ? "[]string(nil)" : `[]string{${texts.map(goQuote).join(", ")}}`;
  const entries = Object.entries(extra ?? {}).sort(([a], [b]) => byCodeUnit(a, b));
  const map = entries.map(([key, values]) => `${goQuote(key)}:${list(values)}`).join(", ");
  const extras = extra === undefined ? "map[string][]string(nil)" : `map[string][]string{${map}}`;
  return `&user.DefaultInfo{Name:${goQuote(name)}, UID:${goQuote(uid)}, Groups:${list(groups)}, Extra:${extras}}`;
}

/** An impersonation mode. */
interface Way {
  /** Part of the verbs to authorize. Absent for unconstrained impersonation, which uses the verb `impersonate`. */
  readonly mode?: string | undefined;
  isFor(wanted: UserInfo, sender: UserInfo): boolean;
}

const ways: readonly Way[] = [
  {
    mode: "associated-node",
    isFor: (wanted, { name, extra }) =>
      hasNameOnly(wanted) &&
      parseServiceAccountUser(name) !== undefined &&
      nodeOf(wanted) !== undefined &&
      extra?.["authentication.kubernetes.io/node-name"]?.join() === nodeOf(wanted),
  },
  { mode: "arbitrary-node", isFor: (wanted) => hasNameOnly(wanted) && nodeOf(wanted) !== undefined },
  {
    mode: "serviceaccount",
    isFor: (wanted) => hasNameOnly(wanted) && parseServiceAccountUser(wanted.name) !== undefined,
  },
  {
    mode: "user-info",
    isFor: (wanted) => nodeOf(wanted) === undefined && parseServiceAccountUser(wanted.name) === undefined,
  },
  { isFor: () => true },
];

function hasNameOnly({ uid, groups, extra }: UserInfo): boolean {
  return uid === undefined && groups.length === 0 && extra === undefined;
}

function nodeOf({ name }: UserInfo): string | undefined {
  const node = name.startsWith("system:node:") ? name.slice("system:node:".length) : "";
  return node !== "" && dns1123Subdomain(node).length === 0 ? node : undefined;
}

interface Attempt {
  readonly authorizer: Authorizer;
  readonly sender: UserInfo;
  readonly way: Way;
}

/** @throws {ApiStatusError} `Forbidden` if the sender may not impersonate one of the attributes in this mode */
async function actAs(attempt: Attempt, wanted: UserInfo, access: Access): Promise<UserInfo> {
  const { authorizer, sender, way } = attempt;
  const { mode } = way;
  if (mode !== undefined) {
    await requireAccess(authorizer, sender, { ...access, verb: `impersonate-on:${mode}:${access.verb}` });
  }
  const group = mode === undefined ? "" : "authentication.k8s.io";
  const account = parseServiceAccountUser(wanted.name);
  const node = mode === undefined ? undefined : nodeOf(wanted);
  const may = (part: Partial<ResourceAccess>): Promise<void> => requirePart(attempt, { apiGroup: group, ...part });
  if (account !== undefined) await may({ resource: "serviceaccounts", ...account });
  else if (node !== undefined) await may({ resource: "nodes", name: mode === "associated-node" ? "*" : node });
  else await may({ resource: "users", name: wanted.name });
  if (wanted.uid !== undefined) await may({ apiGroup: "authentication.k8s.io", resource: "uids", name: wanted.uid });
  for (const name of wanted.groups) {
    if (mode !== undefined) refuseGroup(attempt, name);
    await may({ resource: "groups", name });
  }
  for (const [subresource, values] of Object.entries(wanted.extra ?? {})) {
    for (const name of values) {
      await may({ apiGroup: "authentication.k8s.io", resource: "userextras", subresource, name });
    }
  }
  return { ...wanted, groups: groupsOf(wanted, account?.namespace, node) };
}

const anyUser: ResourceAccess = {
  isResource: true,
  verb: "impersonate",
  apiGroup: "",
  apiVersion: "v1",
  resource: "users",
  subresource: "",
  namespace: "",
  name: "",
};

function requirePart({ authorizer, sender, way: { mode } }: Attempt, part: Partial<ResourceAccess>): Promise<void> {
  const verb = mode === undefined ? "impersonate" : `impersonate:${mode}`;
  return requireAccess(authorizer, sender, { ...anyUser, verb, ...part });
}

/** Rejects the groups that constrained impersonation never allows. */
function refuseGroup({ sender, way: { mode } }: Attempt, name: string): void {
  if (name !== "" && name !== mastersGroup) return;
  const what = name === "" ? "the empty string group" : `the ${mastersGroup} group`;
  const access = {
    ...anyUser,
    verb: `impersonate:${mode}`,
    apiGroup: "authentication.k8s.io",
    resource: "groups",
    name,
  };
  throw accessRefused(sender, access, `impersonating ${what} is not allowed`);
}

/** The user as the server sees them when a client impersonates them. Clients leave out the group that all users get. */
export function impersonated(user: UserInfo): UserInfo {
  const sent = { ...user, groups: user.groups.filter((group) => group !== "system:authenticated") };
  return { ...user, groups: groupsOf(sent, parseServiceAccountUser(user.name)?.namespace, undefined) };
}

/** The groups of service accounts and nodes are derived from their names. */
function groupsOf(
  { name, groups }: UserInfo,
  accountNamespace: string | undefined,
  node: string | undefined,
): readonly string[] {
  if (name === "system:anonymous") return [...new Set([...groups, "system:unauthenticated"])];
  const own =
    node !== undefined
      ? ["system:nodes"]
      : accountNamespace === undefined
        ? []
        : serviceAccountGroups(accountNamespace);
  return withAuthenticated(groups.length === 0 ? own : groups);
}
