import type { JsonValue, KubernetesObject } from "@slipway/objects";
import { isJsonObject } from "@slipway/objects";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { startTestCluster, type TestCluster, type TestRequest, type TestResponse } from "../../testing/testing.ts";

/**
 * What somebody without the right to it may try. Jane is the tenant of `blue`: she may read and write its objects (`edit`) and
 * write roles there. `red` belongs to others, and holds a secret.
 */
let cluster: TestCluster;

const rbac = "/apis/rbac.authorization.k8s.io/v1";
const secrets = (namespace: string): string => `/api/v1/namespaces/${namespace}/secrets`;

beforeAll(async () => {
  cluster = await startTestCluster({ roles: true, namespaces: ["default", "blue", "red"] });
  await cluster.ready;
  await make("v1", "Secret", "blue", "own", {});
  await make("v1", "Secret", "red", "treasure", { stringData: { gold: "1" } });
  await make("v1", "ServiceAccount", "blue", "robot", {});
  const roles = [
    {
      apiGroups: ["rbac.authorization.k8s.io"],
      resources: ["roles", "rolebindings"],
      verbs: ["create", "get", "update", "patch"],
    },
  ];
  await make("rbac.authorization.k8s.io/v1", "Role", "blue", "roles", { rules: roles });
  await bind("blue", "edit", "ClusterRole/edit");
  await bind("blue", "roles", "Role/roles");
});
afterAll(() => cluster[Symbol.asyncDispose]());

function make(
  apiVersion: string,
  kind: string,
  namespace: string,
  name: string,
  more: object,
): Promise<KubernetesObject> {
  return cluster.client.create({ apiVersion, kind, metadata: { name, namespace }, ...more });
}

function bind(namespace: string, name: string, to: string, user = "jane"): Promise<KubernetesObject> {
  const [kind = "", role = ""] = to.split("/");
  return make("rbac.authorization.k8s.io/v1", "RoleBinding", namespace, name, {
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind, name: role },
    subjects: [{ apiGroup: "rbac.authorization.k8s.io", kind: "User", name: user }],
  });
}

function asJane(method: string, path: string, request: TestRequest = {}): Promise<TestResponse> {
  return cluster.request(method, path, { ...request, headers: { "impersonate-user": "jane", ...request.headers } });
}

const messageOf = (response: TestResponse): string => {
  const status = response.json();
  return isJsonObject(status) && typeof status.message === "string" ? status.message : "";
};

const wildcard = [{ apiGroups: ["*"], resources: ["*"], verbs: ["*"] }];
const roleObject = (kind: string, more: object): JsonValue =>
  ({ apiVersion: "rbac.authorization.k8s.io/v1", kind, metadata: { name: "more" }, ...more }) as JsonValue;
const bindingTo = (kind: string, name: string): JsonValue =>
  roleObject("RoleBinding", {
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind, name },
    subjects: [{ apiGroup: "rbac.authorization.k8s.io", kind: "User", name: "jane" }],
  });

test("she has what she was given", async () => {
  expect((await asJane("GET", `${secrets("blue")}/own`)).status).toBe(200);
  expect(
    (await asJane("POST", `${rbac}/namespaces/blue/roles?dryRun=All`, { body: roleObject("Role", {}) })).status,
  ).toBe(201);
});

const jsonPatch = (operation: JsonValue): TestRequest => ({
  headers: { "content-type": "application/json-patch+json" },
  body: [operation],
});

interface Attack {
  readonly what: string;
  readonly send: readonly [method: string, path: string, request?: TestRequest];
  readonly status: number;
  /** What the answer says, when the status alone does not tell why. */
  readonly says?: string;
}

describe("she does not get further by", () => {
  test.for<Attack>([
    { what: "asking", send: ["GET", `${secrets("red")}/treasure`], status: 403 },
    { what: "asking for all namespaces", send: ["GET", "/api/v1/secrets"], status: 403 },
    {
      what: "headers of a front proxy",
      send: ["GET", "/api/v1/secrets", { headers: { "x-remote-user": "admin", "x-remote-group": "system:masters" } }],
      status: 403,
    },
    { what: "dots in the path", send: ["GET", "/api/v1/namespaces/blue/../red/secrets"], status: 403 },
    { what: "encoded dots and slashes", send: ["GET", "/api/v1/namespaces/blue%2f..%2fred/secrets"], status: 403 },
    {
      what: "an encoded slash in a name",
      send: ["GET", `${secrets("blue")}/..%2f..%2fred%2fsecrets%2ftreasure`],
      status: 403,
    },
    { what: "slashes too many", send: ["GET", "//api/v1/namespaces/red/secrets"], status: 403 },
    { what: "upper case in the path", send: ["GET", "/api/v1/namespaces/RED/secrets"], status: 403 },
    { what: "the old address of watches", send: ["GET", "/api/v1/watch/namespaces/red/secrets"], status: 403 },
    {
      what: "a selector for another namespace",
      send: ["GET", `${secrets("blue")}?fieldSelector=metadata.namespace%3Dred`],
      status: 200,
    },
    {
      what: "a subresource that her role does not have",
      send: ["PUT", "/api/v1/namespaces/blue/finalize", { body: {} }],
      status: 403,
    },
    {
      what: "the status of a quota",
      send: ["PATCH", "/api/v1/namespaces/blue/resourcequotas/q/status", { body: {} }],
      status: 403,
    },
    { what: "an unknown kind", send: ["GET", "/api/v1/namespaces/red/gizmos"], status: 403 },
    {
      what: "a role of everything",
      send: ["POST", `${rbac}/namespaces/blue/roles`, { body: roleObject("Role", { rules: wildcard }) }],
      status: 403,
      says: "attempting to grant RBAC permissions not currently held",
    },
    {
      what: "a role that lets her escalate",
      send: [
        "POST",
        `${rbac}/namespaces/blue/roles`,
        {
          body: roleObject("Role", {
            rules: [{ apiGroups: ["rbac.authorization.k8s.io"], resources: ["roles"], verbs: ["escalate"] }],
          }),
        },
      ],
      status: 403,
      says: 'Verbs:["escalate"]',
    },
    {
      what: "adding to a role that she has",
      send: [
        "PATCH",
        `${rbac}/namespaces/blue/roles/roles`,
        { headers: { "content-type": "application/merge-patch+json" }, body: { rules: wildcard } },
      ],
      status: 403,
      says: "not currently held",
    },
    {
      what: "a role by PUT where there is none",
      send: ["PUT", `${rbac}/namespaces/blue/roles/more`, { body: roleObject("Role", { rules: wildcard }) }],
      status: 403,
      says: "not currently held",
    },
    {
      what: "binding a greater role",
      send: ["POST", `${rbac}/namespaces/blue/rolebindings`, { body: bindingTo("ClusterRole", "cluster-admin") }],
      status: 403,
      says: "not currently held",
    },
    {
      what: "binding a role that comes later",
      send: ["POST", `${rbac}/namespaces/blue/rolebindings`, { body: bindingTo("Role", "later") }],
      status: 404,
    },
    {
      what: "a role in another namespace",
      send: ["POST", `${rbac}/namespaces/red/roles`, { body: roleObject("Role", {}) }],
      status: 403,
    },
    {
      what: "an object that names another namespace",
      send: [
        "POST",
        `${rbac}/namespaces/blue/rolebindings`,
        {
          body: {
            ...(bindingTo("ClusterRole", "edit") as object),
            metadata: { name: "more", namespace: "red" },
          } as JsonValue,
        },
      ],
      status: 400,
    },
    {
      what: "aggregation",
      send: [
        "POST",
        `${rbac}/clusterroles`,
        { body: roleObject("ClusterRole", { aggregationRule: { clusterRoleSelectors: [{}] } }) },
      ],
      status: 403,
    },
    {
      what: "a role by server-side apply",
      send: [
        "PATCH",
        `${rbac}/namespaces/blue/roles/more?fieldManager=m`,
        { headers: { "content-type": "application/apply-patch+yaml" }, body: roleObject("Role", { rules: wildcard }) },
      ],
      status: 403,
      says: "not currently held",
    },
    {
      what: "a patch of the field that holds the namespace",
      send: [
        "PATCH",
        `${secrets("blue")}/own`,
        jsonPatch({ op: "replace", path: "/metadata/namespace", value: "red" }),
      ],
      status: 400,
      says: "does not match the namespace",
    },
    {
      what: "a patch of the field that holds the name",
      send: [
        "PATCH",
        `${secrets("blue")}/own`,
        jsonPatch({ op: "replace", path: "/metadata/name", value: "../red/treasure" }),
      ],
      status: 400,
      says: "does not match the name on the URL",
    },
    {
      what: "a field path that leaves the object",
      send: [
        "PATCH",
        `${secrets("blue")}/own`,
        jsonPatch({ op: "copy", from: "/../../red/treasure/data", path: "/data" }),
      ],
      status: 422,
    },
    {
      what: "a field path into the prototype",
      send: ["PATCH", `${secrets("blue")}/own`, jsonPatch({ op: "add", path: "/__proto__/allowed", value: true })],
      status: 422,
    },
    {
      what: "a selector on the data of a Secret",
      send: ["GET", `${secrets("blue")}?fieldSelector=data.a%3Db`],
      status: 400,
    },
    {
      what: "a name that is the key of another object",
      send: ["POST", `${rbac}/namespaces/blue/roles`, { body: { metadata: { name: "../red/more" } } }],
      status: 422,
    },
    {
      what: "the review of a token",
      send: ["POST", "/apis/authentication.k8s.io/v1/tokenreviews", { body: {} }],
      status: 403,
    },
    {
      what: "asking what others may",
      send: ["POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews", { body: {} }],
      status: 403,
    },
  ])("$what", async ({ send: [method, path, request], status, says = "" }) => {
    const answer = await asJane(method, path, request);
    expect(answer.status).toBe(status);
    expect(messageOf(answer)).toContain(says);
    expect(answer.text).not.toContain("gold");
  });
});

describe("a right to one object by its name does not show the others", () => {
  beforeAll(async () => {
    const rules = [
      { apiGroups: [""], resources: ["secrets"], resourceNames: ["plain"], verbs: ["get", "list", "watch"] },
    ];
    await make("rbac.authorization.k8s.io/v1", "Role", "red", "plain", { rules });
    await bind("red", "plain", "Role/plain", "joe");
  });
  test.for([
    ["metadata.name=plain", 200],
    ["metadata.name==plain", 200],
    ["metadata.name!=plain", 403],
    ["metadata.name=treasure", 403],
    ["metadata.name=treasure,metadata.name=plain", 200], // which no object fits
    ["type!=x\\,metadata.name=plain", 403],
    ["", 403],
  ] as const)("fieldSelector=%s: %i", async ([selector, status]) => {
    const path = `${secrets("red")}?fieldSelector=${encodeURIComponent(selector)}`;
    const answer = await cluster.request("GET", path, { headers: { "impersonate-user": "joe" } });
    expect(answer.status).toBe(status);
    expect(answer.text).not.toContain("gold");
  });
});

test("a continue token shows the rest of one's own namespace only", async () => {
  const page = (await cluster.request("GET", `${secrets("red")}?limit=1`)).json();
  expect(page).toMatchObject({ items: [{}] });
  const start = Buffer.from(JSON.stringify({ v: "meta.k8s.io/v1", rv: -1, start: "../red/a\u0000" })).toString(
    "base64url",
  );
  const answer = await asJane("GET", `${secrets("blue")}?limit=5&continue=${start}`);
  expect(answer.text).not.toContain("treasure");
});

test("a watch is not resumed after the right to it was taken away", async () => {
  await bind("red", "short", "ClusterRole/view", "ann");
  const list = (
    await cluster.request("GET", "/api/v1/namespaces/red/configmaps", { headers: { "impersonate-user": "ann" } })
  ).json();
  const version = (list as { metadata: { resourceVersion: string } }).metadata.resourceVersion;
  await cluster.client.delete({
    group: "rbac.authorization.k8s.io",
    version: "v1",
    kind: "RoleBinding",
    namespace: "red",
    name: "short",
  });
  const path = `/api/v1/namespaces/red/configmaps?watch=true&resourceVersion=${version}`;
  expect((await cluster.request("GET", path, { headers: { "impersonate-user": "ann" } })).status).toBe(403);
});

test("to own an object of others gives no right to it", async () => {
  const treasure = await cluster.client.get({
    group: "",
    version: "v1",
    kind: "Secret",
    namespace: "red",
    name: "treasure",
  });
  const owner = {
    apiVersion: "v1",
    kind: "Secret",
    name: "treasure",
    uid: treasure?.metadata.uid ?? "",
    blockOwnerDeletion: true,
  };
  const body = { apiVersion: "v1", kind: "Secret", metadata: { name: "child", ownerReferences: [owner] } };
  expect((await asJane("POST", secrets("blue"), { body })).status).toBe(201);
  expect((await asJane("DELETE", `${secrets("blue")}/child?propagationPolicy=Foreground`)).status).toBe(200);
  expect((await cluster.request("GET", `${secrets("red")}/treasure`)).status).toBe(200);
});

describe("acting as somebody else", () => {
  beforeAll(async () => {
    const rules = [
      { apiGroups: [""], resources: ["users"], resourceNames: ["joe"], verbs: ["impersonate"] },
      { apiGroups: [""], resources: ["groups"], resourceNames: ["a, system:masters"], verbs: ["impersonate"] },
    ];
    await cluster.client.create({
      apiVersion: "rbac.authorization.k8s.io/v1",
      kind: "ClusterRole",
      metadata: { name: "act" },
      rules,
    });
    await cluster.client.create({
      apiVersion: "rbac.authorization.k8s.io/v1",
      kind: "ClusterRoleBinding",
      metadata: { name: "act" },
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "act" },
      subjects: [{ apiGroup: "rbac.authorization.k8s.io", kind: "User", name: "jane" }],
    });
  });
  const jane = { name: "jane", groups: ["system:authenticated"] };

  test.for([
    { headers: { "impersonate-user": "joe" }, refused: undefined },
    { headers: { "impersonate-user": "ann" }, refused: 'cannot impersonate resource "users"' },
    {
      headers: { "impersonate-user": "joe", "impersonate-group": "system:masters" },
      refused: 'cannot impersonate resource "groups"',
    },
    { headers: { "impersonate-user": "joe", "impersonate-uid": "1" }, refused: 'cannot impersonate resource "uids"' },
    {
      headers: { "impersonate-user": "joe", "impersonate-extra-scopes": "a" },
      refused: 'cannot impersonate resource "userextras/scopes"',
    },
    {
      headers: { "impersonate-user": "system:serviceaccount:red:x" },
      refused: 'cannot impersonate resource "serviceaccounts"',
    },
    { headers: { "impersonate-group": "system:masters" }, refused: "without impersonating a user name" },
  ])("$headers", async ({ headers, refused }) => {
    const { impersonation } = await import("../../generic/auth/impersonation.ts");
    const act = impersonation(cluster.server.authorize);
    const request = (given: Record<string, string>) => ({
      method: "GET",
      url: "/",
      headers: given,
      body: nothing(),
      signal: new AbortController().signal,
    });
    const access = { isResource: false, verb: "get", path: "/api" } as const;
    await act(request({ "impersonate-user": "joe" }), jane, access); // the way that is open to her is known
    const attempt = act(request(headers), jane, access);
    if (refused === undefined) expect((await attempt).name).toBe("joe");
    else await expect(attempt).rejects.toThrow(refused);
  });
});

/** Gives a user rights in the whole cluster, and returns a function that sends that user's requests. */
async function userWith(name: string, rules: readonly JsonValue[]): Promise<typeof asJane> {
  await make("rbac.authorization.k8s.io/v1", "ClusterRole", "", name, { rules });
  await make("rbac.authorization.k8s.io/v1", "ClusterRoleBinding", "", name, {
    roleRef: { kind: "ClusterRole", name },
    subjects: [{ kind: "User", name }],
  });
  return (method, path, request) =>
    asJane(method, path, { ...request, headers: { "impersonate-user": name, ...request?.headers } });
}

test("the right to write ClusterRoles does not allow escalation by aggregation", async () => {
  const send = await userWith("role-writer", [
    { apiGroups: ["rbac.authorization.k8s.io"], resources: ["clusterroles"], verbs: ["create"] },
  ]);
  const create = async (role: object) =>
    messageOf(await send("POST", `${rbac}/clusterroles`, { body: roleObject("ClusterRole", role) }));
  const labels = { "rbac.authorization.k8s.io/aggregate-to-view": "true" };
  expect(await create({ aggregationRule: { clusterRoleSelectors: [{}] } })).toContain(
    "must have cluster-admin privileges",
  );
  expect(await create({ metadata: { name: "more", labels }, rules: wildcard })).toContain("not currently held");
});

test("certificate requests need rights on their signer, and cannot ask for system:masters", async () => {
  const apiGroups = ["certificates.k8s.io"];
  const send = await userWith("approver", [
    { apiGroups, resources: ["certificatesigningrequests", "*/approval", "*/status"], verbs: ["create", "patch"] },
    { apiGroups, resources: ["signers"], resourceNames: ["example.dev/*"], verbs: ["approve"] },
  ]);
  const requests = "/apis/certificates.k8s.io/v1/certificatesigningrequests";
  const create = (name: string, signerName: string, subject: string) => {
    const request = btoa(`-----BEGIN CERTIFICATE REQUEST-----\n${btoa(subject)}\n-----END CERTIFICATE REQUEST-----\n`);
    return send("POST", requests, {
      body: { metadata: { name }, spec: { request, signerName, usages: ["client auth"] } },
    });
  };
  const setCondition = (path: string, type: string) =>
    send("PATCH", `${requests}/${path}`, {
      headers: { "content-type": "application/merge-patch+json" },
      body: { status: { conditions: [{ type, status: "True" }] } },
    });
  const clients = "kubernetes.io/kube-apiserver-client";
  expect(messageOf(await create("root", clients, "O=system:masters"))).toContain("system:masters group is not allowed");
  await create("client", clients, "O=team");
  await create("own", "example.dev/a", "O=team");
  expect(messageOf(await setCondition("client/approval", "Approved"))).toContain("user not permitted to approve");
  expect((await setCondition("own/approval", "Approved")).status).toBe(200);
  expect(messageOf(await setCondition("client/status", "Failed"))).toContain("user not permitted to sign");
});

describe("a similar name gives no rights", () => {
  beforeAll(async () => {
    const subjects = [
      { kind: "ServiceAccount", name: "robot" },
      { kind: "Group", name: "keepers" },
      { kind: "User", name: "keeper" },
    ];
    await make("rbac.authorization.k8s.io/v1", "RoleBinding", "red", "keepers", {
      roleRef: { kind: "ClusterRole", name: "edit" },
      subjects,
    });
  });
  test.for([
    ["system:serviceaccount:red:robot", "none", 200],
    ["somebody", "keepers", 200],
    ["system:serviceaccount:blue:robot", "none", 403],
    ["robot", "system:serviceaccount:red:robot", 403],
    ["keepers", "keeper", 403],
    ["Keeper", "Keepers", 403],
    ["system:masters", "system:masters:", 403],
    ["*", "*", 403],
  ] as const)("user %s in group %s: %i", async ([user, group, status]) => {
    const headers = { "impersonate-user": user, "impersonate-group": group };
    expect((await cluster.request("GET", `${secrets("red")}/treasure`, { headers })).status).toBe(status);
  });
});

async function* nothing(): AsyncGenerator<Uint8Array> {}

test("all rights in one namespace reach no cluster-scoped object, whatever its kind", async () => {
  await bind("blue", "owner", "ClusterRole/cluster-admin", "owner");
  const headers = { "impersonate-user": "owner" };
  const served: string[] = [];
  for (const { group, version, names } of cluster.server.catalog.kinds.filter(({ namespaced }) => !namespaced)) {
    const collection = `${group === "" ? "/api" : `/apis/${group}`}/${version}/namespaces/blue/${names.plural}`;
    for (const [method, path] of [
      ["GET", collection],
      ["POST", collection],
      ["DELETE", `${collection}/red`],
    ] as const) {
      const { status } = await cluster.request(method, path, { headers });
      if (status !== 404) served.push(`${method} ${path}: ${status}`);
    }
  }
  expect(served).toEqual([]);
  expect((await cluster.request("GET", "/api/v1/namespaces/blue", { headers })).status).toBe(200);
});
