import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { byCodeUnit, formatFieldError, type JsonObject } from "@slipway/objects";
import { parseStructuralSchema } from "@slipway/objects/schema";
import { expect, test } from "vitest";
import { findRuleProblems } from "./rule-problems.ts";

interface Step {
  readonly id: string;
  readonly about: string;
  readonly request: {
    readonly body?: { readonly spec: { readonly versions: readonly [{ readonly schema: JsonObject }] } };
  };
  readonly response: {
    readonly body: {
      readonly details: { readonly causes: readonly { readonly field: string; readonly message: string }[] };
    };
  };
}

/** Definitions that kube-apiserver refused, see tests/recordings. */
const recording = resolve(import.meta.dirname, "../../../tests/recordings/kube/http/crd-refusals.jsonl");
const steps = readFileSync(recording, "utf8")
  .split("\n")
  .slice(0, -1)
  .map((line): Step => JSON.parse(line))
  .filter(({ request }) => JSON.stringify(request.body)?.includes("x-kubernetes-validations"));

test("the recording has such definitions", () => {
  expect(steps).toHaveLength(8);
});

test.for(steps)("$id: $about", ({ request, response }) => {
  const schema = request.body?.spec.versions[0].schema.openAPIV3Schema ?? {};
  const path = "spec.validation.openAPIV3Schema";
  const { schema: structural } = parseStructuralSchema(schema, { path });
  const problems = structural === undefined ? [] : findRuleProblems(structural, path).map(formatFieldError);
  const expected = response.body.details.causes.map(({ field, message }) => `${field}: ${message}`);
  expect(problems.sort(byCodeUnit)).toEqual(expected.sort(byCodeUnit));
});
