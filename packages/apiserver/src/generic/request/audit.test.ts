import type { JsonObject, JsonValue } from "@slipway/objects";
import { expect, test } from "vitest";
import { startTestCluster, type TestRequest } from "../../testing/testing.ts";
import { auditLog } from "./audit.ts";

const policy = (...rules: readonly JsonObject[]): JsonObject => ({
  apiVersion: "audit.k8s.io/v1",
  kind: "Policy",
  rules,
});

test("each request that the policy asks for is one line, without anything of the objects", async () => {
  const lines: string[] = [];
  const requestLog = auditLog({
    policy: policy(
      { level: "None", verbs: ["get"] },
      { level: "RequestResponse", namespaces: ["default"], resources: [{ group: "", resources: ["secrets"] }] },
    ),
    now: () => new Date("2026-01-02T03:04:05.678Z"),
    write: (line) => lines.push(line),
  });
  await using cluster = await startTestCluster({ operation: { requestLog } });
  const send = (method: string, path: string, body?: JsonObject): Promise<unknown> =>
    cluster.request(method, `/api/v1/namespaces/default/${path}`, { body });
  const metadata = { name: "s" };
  await send("POST", "secrets", { apiVersion: "v1", kind: "Secret", metadata, stringData: { password: "hunter2" } });
  await send("POST", "configmaps", { apiVersion: "v1", kind: "ConfigMap", metadata });
  await send("GET", "secrets/s");
  await send("DELETE", "secrets/s");
  expect(lines.join("")).not.toContain("hunter2");
  expect(lines.map((line) => JSON.parse(line))).toMatchObject([
    {
      kind: "Event",
      apiVersion: "audit.k8s.io/v1",
      level: "Metadata",
      stage: "ResponseComplete",
      verb: "create",
      requestURI: "/api/v1/namespaces/default/secrets",
      objectRef: { resource: "secrets", namespace: "default", apiVersion: "v1" },
      responseStatus: { code: 201 },
      stageTimestamp: "2026-01-02T03:04:05.678000Z",
    },
    { verb: "delete", objectRef: { resource: "secrets", name: "s" }, responseStatus: { code: 200 } },
  ]);
});

type Sent = readonly [method: string, path: string, request?: TestRequest];

async function eventsOf(rules: readonly JsonObject[], ...requests: readonly Sent[]): Promise<JsonObject[]> {
  const events: JsonObject[] = [];
  const write = (line: string) => void events.push(JSON.parse(line));
  const requestLog = auditLog({ policy: policy(...rules), now: () => new Date(), write });
  await using cluster = await startTestCluster({ operation: { requestLog } });
  for (const [method, path, request] of requests) {
    await cluster.request(method, `/api/v1/namespaces/default/${path}`, request);
  }
  return events;
}

const settings = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" }, data: { size: "1" } };
const create: Sent = ["POST", "configmaps", { body: settings }];
const asApply = { "content-type": "application/apply-patch+yaml" };

test.for([
  ["Metadata", []],
  ["Request", ["requestObject"]],
  ["RequestResponse", ["requestObject", "responseObject"]],
] as const)("the level %s logs %j", async ([level, bodies]) => {
  const [event = {}] = await eventsOf([{ level }], create);
  expect(event).toMatchObject({ level, objectRef: { name: "a" } });
  expect(Object.keys(event).filter((name) => name.endsWith("Object"))).toEqual(bodies);
  for (const body of bodies) expect(event[body]).toMatchObject(settings);
});

test("patches, lists, delete options and failures are logged, without managedFields on request", async () => {
  const events = await eventsOf(
    [{ level: "RequestResponse", omitManagedFields: true }],
    [
      "PATCH",
      "configmaps/a?fieldManager=m",
      { headers: asApply, body: "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {size: '1'}" },
    ],
    create,
    ["POST", "configmaps", { body: "{" }],
    ["GET", "configmaps"],
    ["DELETE", "configmaps/a", { body: { gracePeriodSeconds: 0 } }],
  );
  expect(events).toMatchObject([
    { requestObject: settings, annotations: { "authorization.k8s.io/decision": "allow" } },
    { objectRef: { name: "a" }, responseStatus: { code: 409, message: 'configmaps "a" already exists' } },
    { responseStatus: { code: 400 } },
    { responseObject: { kind: "ConfigMapList", items: [{ data: { size: "1" } }] } },
    { requestObject: { gracePeriodSeconds: 0 }, responseObject: { status: "Success" } },
  ]);
  expect(JSON.stringify(events)).not.toContain("managedFields");
});

test("no value of a Secret is logged, whatever happens to the request", async () => {
  const body = { apiVersion: "v1", kind: "Secret", metadata: { name: "s" }, data: { password: "hunter22" } };
  const events = await eventsOf(
    [{ level: "RequestResponse" }],
    ["POST", "secrets", { body }],
    ["GET", "secrets?labelSelector=a!=hunter22"],
    ["PATCH", "secrets/s?fieldManager=m", { headers: asApply, body: { ...body, data: ["hunter22"] } }],
    ["PATCH", "configmaps/s?fieldManager=m", { headers: asApply, body }],
    ["POST", "serviceaccounts/a/token", { body: {} }],
  );
  expect(events.map(({ level }) => level)).toEqual(["Metadata", "Metadata", "Metadata", "RequestResponse", "Metadata"]);
  expect(JSON.stringify(events)).not.toContain("hunter22");
});

test("impersonating an exempt user does not hide a request", async () => {
  const rules = [{ level: "None", users: ["quiet"] }, { level: "Metadata" }];
  const events = await eventsOf(rules, ["GET", "secrets", { headers: { "impersonate-user": "quiet" } }]);
  expect(events).toMatchObject([
    { impersonatedUser: { username: "quiet" }, annotations: { "authorization.k8s.io/decision": "forbid" } },
  ]);
});

test.for<[string, JsonValue, string]>([
  ["another kind", { kind: "Policy" }, "it must have kind Policy and apiVersion audit.k8s.io/v1"],
  ["no rules", policy(), "it must have at least one rule"],
  [
    "an unknown level",
    policy({ level: "All" }),
    "rules[0].level must be one of None, Metadata, Request, RequestResponse",
  ],
  [
    "a rule about both sorts of requests",
    policy({ level: "None", namespaces: ["a"], nonResourceURLs: ["/healthz*"] }),
    "rules[0] cannot combine nonResourceURLs with resources or namespaces",
  ],
])("a policy is refused: %s", ([, wrong, why]) => {
  const open = () => auditLog({ policy: wrong, now: () => new Date(), write: () => {} });
  expect(open).toThrow(`the audit policy cannot be used: ${why}`);
});

test("a client cannot make the metadata of an event large", async () => {
  const [path, name] = ["/api/v1/namespaces/default/configmaps", "x".repeat(50_000)];
  const events = await eventsOf(
    [{ level: "Metadata" }],
    ["POST", path, { body: { metadata: { name } } }],
    ["GET", `${path}/${name}`, { headers: { "user-agent": name, "audit-id": name } }],
  );
  expect(events.map((event) => JSON.stringify(event).length < 12_000)).toEqual([true, true]);
});
