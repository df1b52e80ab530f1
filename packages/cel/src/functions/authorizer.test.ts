import { expect, test } from "vitest";
import { compile } from "../compile.ts";
import { kubernetesEnvironment } from "../kubernetes.ts";
import { isError } from "../value.ts";
import { type AccessCheck, type AccessQuestion, authorizerType, authorizerValue } from "./authorizer.ts";

const environment = { ...kubernetesEnvironment, variables: new Map([["authorizer", authorizerType]]) };

/** What the expression gives, and what it asked. */
function evaluate(expression: string, answer: ReturnType<AccessCheck>): readonly [unknown, AccessQuestion | undefined] {
  let asked: AccessQuestion | undefined;
  const authorizer = authorizerValue((question) => {
    asked = question;
    return answer;
  });
  const { result } = compile(expression, environment).evaluate(new Map([["authorizer", authorizer]]));
  return [isError(result) ? result.message : result, asked];
}

const yes = { allowed: true, reason: "an administrator" };
const no = { allowed: false, reason: "nobody said so" };

test.for<[expression: string, answer: ReturnType<AccessCheck>, result: unknown, question: AccessQuestion]>([
  ["authorizer.path('/healthz').check('get').allowed()", yes, true, { path: "/healthz", verb: "get" }],
  [
    "authorizer.group('apps').resource('deployments').subresource('scale').namespace('a').name('b').check('update').reason()",
    no,
    "nobody said so",
    { group: "apps", resource: "deployments", subresource: "scale", namespace: "a", name: "b", verb: "update" },
  ],
  [
    "authorizer.serviceAccount('a', 'robot').group('').resource('pods').check('list').allowed()",
    no,
    false,
    { serviceAccount: { namespace: "a", name: "robot" }, group: "", resource: "pods", verb: "list" },
  ],
  [
    "authorizer.group('').resource('pods').check('list').error()",
    { ...no, error: "the webhook is away" },
    "the webhook is away",
    { group: "", resource: "pods", verb: "list" },
  ],
])("%s", ([expression, answer, result, question]) => {
  expect(evaluate(expression, answer)).toEqual([result, question]);
});
