import { expect, test } from "vitest";
import { startTestCluster } from "../../testing/testing.ts";
import type { Access } from "../auth/authorization.ts";
import type { Review } from "./chain.ts";
import { ConditionError, conditionsHold, ExpressionScope, readConditions } from "./expressions.ts";

const { server } = await startTestCluster();
const kind = server.catalog.find("", "v1", "configmaps")?.kind as Review["kind"];
const review: Review = {
  operation: "CREATE",
  kind,
  subresource: "",
  namespace: "default",
  name: "a",
  object: { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" }, data: { a: "1" } },
  oldObject: undefined,
  how: { dryRun: true, fieldManager: "test", options: { dryRun: ["All"] } },
};

async function decide(expressions: readonly string[], failurePolicy?: string): Promise<boolean | string> {
  const conditions = readConditions(expressions.map((expression, index) => ({ name: `c${index}`, expression })));
  const authorize = async (_user: unknown, access: Access) => access.isResource && access.verb === "create";
  const scope = new ExpressionScope({ user: { name: "ann", groups: ["dev"] }, review, authorize });
  try {
    return await conditionsHold(conditions, scope, failurePolicy);
  } catch (error) {
    if (error instanceof ConditionError) return error.message;
    throw error;
  }
}

const failing = "object.data.b == '1'";
const failure = `expression '${failing}' resulted in error: no such key: b`;

test.for<[expressions: readonly string[], result: boolean | string, failurePolicy?: string]>([
  [["object.data.a == '1'", "oldObject == null"], true],
  [["request.userInfo.username == 'ann' && request.userInfo.groups == ['dev']"], true],
  [["request.resource.resource == 'configmaps' && request.requestKind.kind == 'ConfigMap'"], true],
  [["request.dryRun && request.options.dryRun == ['All'] && !has(request.subResource)"], true],
  [["authorizer.requestResource.check('create').allowed()"], true],
  [["authorizer.requestResource.check('delete').allowed()"], false],
  [["authorizer.path('/x').check('get').allowed()"], false],
  [[failing], failure],
  [[failing], false, "Ignore"],
  [[failing, "false"], false],
  [
    [failing, "object.data.a == '1'", "object.x == 1"],
    `[${failure}, expression 'object.x == 1' resulted in error: no such key: x]`,
  ],
  [["'a'"], "compilation error: must evaluate to bool but got string"],
  [
    ["request.nope == 1"],
    "compilation error: compilation failed: ERROR: <input>:1:8: undefined field 'nope'\n | request.nope == 1\n | .......^",
  ],
])("%j: %j", async ([expressions, result, failurePolicy]) => {
  expect(await decide(expressions, failurePolicy)).toBe(result);
});
