import { expect, test } from "vitest";
import { nextProtectionMarks } from "./protected-by.ts";

const field = "spec.guard";
const ofLabel = { "f:labels": { "f:slipway/protected": {} } };
const ofBoth = { ...ofLabel, "f:annotations": { "f:slipway/protected-by": {} } };
const instance = (label?: string, annotation?: string, ...managed: object[]) => ({
  metadata: {
    labels: { "slipway/protected": label },
    annotations: { "slipway/protected-by": annotation },
    managedFields: managed.map((each) => ({
      manager: "m",
      operation: "Update",
      apiVersion: "v1",
      fieldsV1: { "f:metadata": each },
    })),
  },
});

test.for([
  ["a true field sets both", instance(), field, { label: "true", annotation: field }],
  ["a removed label comes back", instance(undefined, field), field, { label: "true", annotation: field }],
  ["a false field removes both", instance("true", field, ofBoth), undefined, {}],
  ["so it does without field managers", instance("true", field), undefined, {}],
  ["another's label is not taken over", instance("true", undefined, ofLabel), field, { label: "true" }],
  ["another's label is not removed", instance("true"), undefined, { label: "true" }],
  [
    "a label that another has applied too stays",
    instance("true", field, ofBoth, ofLabel),
    undefined,
    { label: "true" },
  ],
  ["another's value stays", instance("false", field), field, { label: "false" }],
] as const)("%s", ([, live, path, expected]) => {
  expect(nextProtectionMarks(live as never, path)).toEqual(expected);
});
