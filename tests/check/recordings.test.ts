import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { findErrorsWithExpressions, readCustomSchema } from "@slipway/apiserver/validation";
import { findBuiltInErrors, holdExpressions } from "@slipway/apiserver/validation/built-in";
import { isJsonObject, type JsonObject } from "@slipway/objects";
import { checkObjects, type FindErrors, formatObjectProblem } from "@slipway/objects/check";
import { expect, test } from "vitest";

/** What a real kube-apiserver answered. */
interface Exchange {
  readonly id: string;
  readonly request: { readonly method: string; readonly path: string; readonly body?: unknown };
  readonly response: { readonly status: number; readonly headers: JsonObject; readonly body?: unknown };
}

const recordings = resolve(import.meta.dirname, "../recordings");

function creations(folder: string): (Exchange & { readonly object: JsonObject })[] {
  const files = readdirSync(join(recordings, folder)).filter((name) => name.endsWith(".jsonl"));
  return files
    .flatMap((name) => readFileSync(join(recordings, folder, name), "utf8").split("\n"))
    .filter((line) => line !== "")
    .map((line): Exchange => JSON.parse(line))
    .flatMap((exchange) => {
      const { method, path, body } = exchange.request;
      const isSubresource = /\/(?:eviction|token)(?:\?|$)/.test(path);
      return method === "POST" && !isSubresource && isJsonObject(body) && body.kind !== undefined
        ? [{ ...exchange, object: body }]
        : [];
    });
}

const findErrors: FindErrors = (object, kind) =>
  holdExpressions(kind) ? findErrorsWithExpressions(object, kind) : findBuiltInErrors(object, kind);

const errorsOf = (object: JsonObject): string[] =>
  checkObjects([object], { readSchema: readCustomSchema, findErrors })
    .filter(({ severity }) => severity === "error")
    .map(formatObjectProblem);

const exchanges = creations("built-in/http");

test("nothing is wrong with what a real server accepts without a warning", () => {
  const accepted = exchanges.filter(
    ({ request, response }) =>
      response.status === 201 && response.headers.warning === undefined && !request.path.includes("fieldValidation="),
  );
  expect(accepted.length).toBeGreaterThan(300);
  expect(accepted.map(({ id, object }) => [id, errorsOf(object)]).filter(([, errors]) => errors?.length !== 0)).toEqual(
    [],
  );
});

test("every unknown field that a real server finds is found", () => {
  const warned = exchanges.filter(({ response }) => JSON.stringify(response.headers).includes("unknown field"));
  expect(warned.length).toBeGreaterThan(3);
  for (const { id, object, response } of warned) {
    const fields = JSON.stringify(response.headers).matchAll(/unknown field \\+"([^\\]+)\\+"/g);
    for (const [, field] of fields)
      expect(errorsOf(object).join("\n"), id).toContain(`${field}: Kubernetes 1.36 has no such field.`);
  }
});

/** What the object itself does not show, by the words of the server. */
const beyondTheObject: readonly (readonly [reason: string, message: RegExp])[] = [
  ["a cluster has its own policies", /^\S+ \S+ is forbidden: ValidatingAdmissionPolicy/],
  ["the request is of another namespace, or of none", /namespace (?:of the provided object|on request)/],
  ["the request asks for something else than the object says", /without impersonating a user name|unknown conversion/],
  ["addresses and ports are given out by the cluster", /^Service .*spec\.(?:clusterIPs|ports\[0\]\.nodePort)/],
  ["admin access depends on a label of the namespace", /^ResourceClaim.*label on the containing namespace$/],
  ["components write Events, not people", /^Event /],
  ["expressions of policies are compiled by the cluster", /[eE]xpression: Invalid value/],
  ["a feature gate of Kubernetes 1.37 allows it", /^StatefulSet.* spec\.updateStrategy: .*"Type":"Recreate"/],
  ["the size counts as it is sent", /^ConfigMap .*Too long/],
];

test("what a real server refuses is refused, but for what the object does not show", () => {
  const refused = exchanges.filter(({ response: { status } }) => status === 400 || status === 422);
  expect(refused.length).toBeGreaterThan(800);
  const missed = refused
    .filter(({ object }) => errorsOf(object).length === 0)
    .map(({ id, response }) => ({ id, message: String((response.body as { readonly message?: unknown }).message) }))
    .filter(({ message }) => !beyondTheObject.some(([, words]) => words.test(message)));
  expect(missed).toEqual([]);
});
