import { readFileSync } from "node:fs";
import { type RuleFindings, readRules } from "@slipway/cel";
import { formatFieldError, type JsonObject, type KubernetesObject } from "@slipway/objects";
import { parseStructuralSchema } from "@slipway/objects/schema";
import { readYaml } from "@slipway/objects/yaml";
import { describe, expect, test } from "vitest";
import { startTestCluster } from "../../packages/apiserver/src/testing/testing.ts";
import { findTestData } from "../support/test-data.ts";

function check(specSchema: JsonObject, spec: JsonObject, oldSpec?: JsonObject): RuleFindings {
  const { schema, problems } = parseStructuralSchema({ type: "object", properties: { spec: specSchema } });
  const rules = schema && readRules(schema);
  if (rules === undefined) throw new Error(problems.join("; ") || "the schema has no rules");
  return rules.check({ spec }, oldSpec && { spec: oldSpec });
}

function errorsOf({ errors }: RuleFindings): readonly string[] {
  return errors.map(formatFieldError);
}

const object = (properties: JsonObject, ...validations: JsonObject[]): JsonObject => ({
  type: "object",
  properties,
  "x-kubernetes-validations": validations,
});
const integer: JsonObject = { type: "integer" };

test("a schema without rules has nothing to check", () => {
  const { schema } = parseStructuralSchema({ type: "object", properties: { spec: { type: "object" } } });
  expect(schema && readRules(schema)).toBeUndefined();
});

describe("what a rule says when it does not hold", () => {
  test.for<[about: string, rule: JsonObject, error: string]>([
    ["nothing but itself", {}, "spec: Invalid value: failed rule: self.a > 1"],
    ["its message", { message: " too small " }, "spec: Invalid value: too small"],
    [
      "what its expression gives",
      { messageExpression: "'%d is too small'.format([self.a])" },
      "spec: Invalid value: 1 is too small",
    ],
    [
      "its message, when the expression fails",
      { message: "small", messageExpression: "string(1 / 0)" },
      "spec: Invalid value: small",
    ],
    [
      "its message, when the expression gives two lines",
      { message: "small", messageExpression: "'a\\nb'" },
      "spec: Invalid value: small",
    ],
    [
      "its reason, at its field",
      { message: "no", reason: "FieldValueForbidden", fieldPath: ".a" },
      "spec.a: Forbidden: no",
    ],
    [
      "no message, when something is there twice",
      { message: "no", reason: "FieldValueDuplicate" },
      "spec: Duplicate value",
    ],
  ])("%s", ([, rule, error]) => {
    expect(errorsOf(check(object({ a: integer }, { rule: "self.a > 1", ...rule }), { a: 1 }))).toEqual([error]);
  });
});

test("a rule that cannot be compiled refuses the object", () => {
  expect(errorsOf(check(object({ a: integer }, { rule: "self.b" }), { a: 1 }))).toEqual([
    'spec: Invalid value: "object": rule compile error: compilation failed: ' +
      "ERROR: <input>:1:5: undefined field 'b'\n | self.b\n | ....^",
  ]);
});

test("an expression that fails says why", () => {
  const schema = object(
    { port: { "x-kubernetes-int-or-string": true } },
    { rule: "self.port > 0" },
    { rule: "1 / 0 > 0" },
  );
  expect(errorsOf(check(schema, { port: "a" }))).toEqual([
    "spec: Invalid value: \"object\": 'no such overload': " +
      "call arguments did not match a supported operator, function or macro signature for rule: self.port > 0",
    'spec: Invalid value: "object": division by zero evaluating rule: 1 / 0 > 0',
  ]);
});

describe("an update", () => {
  const growing = object({ a: integer }, { rule: "self.a >= oldSelf.a", message: "a may not fall" });

  test("is compared with what was there", () => {
    expect(errorsOf(check(growing, { a: 1 }, { a: 2 }))).toEqual(["spec: Invalid value: a may not fall"]);
    expect(errorsOf(check(growing, { a: 2 }, { a: 2 }))).toEqual([]);
  });

  test("finds the item of a keyed list wherever it stands", () => {
    const item = object(
      { name: { type: "string" }, size: integer },
      { rule: "self.size >= oldSelf.size", message: "fell" },
    );
    const list = {
      type: "array",
      "x-kubernetes-list-type": "map",
      "x-kubernetes-list-map-keys": ["name"],
      items: { ...item, required: ["name"] },
    };
    const schema = { type: "object", properties: { list } };
    const [a, b] = [
      { name: "a", size: 1 },
      { name: "b", size: 5 },
    ];
    const next = [{ name: "b", size: 2 }, { name: "new", size: 0 }, a];
    expect(errorsOf(check(schema, { list: next }, { list: [a, b] }))).toEqual(["spec.list[0]: Invalid value: fell"]);
  });

  test("may keep an error in a part that does not change, and is told so", () => {
    const small = { ...integer, "x-kubernetes-validations": [{ rule: "self < 10", message: "too large" }] };
    const schema = { type: "object", properties: { a: small, b: small } };
    const findings = check(schema, { a: 20, b: 30 }, { a: 20, b: 31 });
    expect(errorsOf(findings)).toEqual(["spec.b: Invalid value: 30: too large"]);
    expect(findings.known).toEqual(["spec.a: Invalid value: 20: too large"]);
  });
});

test("a rule has a limit, and all rules of an object together another", () => {
  const item = { type: "string", "x-kubernetes-validations": [{ rule: "self.contains(self)" }] };
  const schema = { type: "object", properties: { list: { type: "array", items: item } } };
  const errorsFor = (length: number) => errorsOf(check(schema, { list: new Array(20).fill("a".repeat(length)) }));
  expect(errorsFor(100)).toEqual([]);
  expect(errorsFor(20_000)).toEqual([
    "spec.list[0]: Invalid value: \"string\": 'operation cancelled: actual cost limit exceeded': " +
      "no further validation rules will be run due to call cost exceeds limit for rule: self.contains(self)",
  ]);
  expect(errorsFor(9_000)).toEqual([
    'spec.list[12]: Invalid value: "string": ' +
      "validation failed due to running out of cost budget, no further validation rules will be run",
  ]);
});

test("an HTTPRoute that Gateway API's own rules forbid is refused", async (context) => {
  const path = findTestData("crds-public/gateway.networking.k8s.io_httproutes.yaml", context);
  const definition = readYaml(readFileSync(path, "utf8"), { source: path }) as KubernetesObject;
  await using cluster = await startTestCluster({ definitions: [definition] });
  const route = (rule: JsonObject): JsonObject => ({
    apiVersion: "gateway.networking.k8s.io/v1",
    kind: "HTTPRoute",
    metadata: { name: "web" },
    spec: { rules: [{ backendRefs: [{ name: "web", port: 80 }], ...rule }] },
  });
  const create = (body: JsonObject) =>
    cluster.request("POST", "/apis/gateway.networking.k8s.io/v1/namespaces/default/httproutes", { body });
  const redirect = { type: "RequestRedirect", requestRedirect: { scheme: "https" } };
  const refused = await create(route({ filters: [redirect] }));
  expect(refused.status).toBe(422);
  expect(refused.json()).toMatchObject({
    message:
      'HTTPRoute.gateway.networking.k8s.io "web" is invalid: spec.rules[0]: Invalid value: ' +
      "RequestRedirect filter must not be used together with backendRefs",
  });
  expect((await create(route({}))).status).toBe(201);
});
