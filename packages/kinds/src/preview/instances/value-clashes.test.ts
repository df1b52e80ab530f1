import { expect, test } from "vitest";
import { withValueClashes } from "./value-clashes.ts";

const preview = (instance: string, more = {}) => {
  const value = { value: "host=a", description: "the host", isNew: false, isDuplicate: false, ...more };
  return { instance, changes: [], values: [value, value] };
};

test("a value on two children of one instance is no clash", () => {
  expect(withValueClashes([preview("a", { isNew: true })])).toEqual([{ instance: "a", changes: [] }]);
});

test("a revision must not make a new duplicate", () => {
  const failures = withValueClashes([preview("a"), preview("b", { isNew: true })]).map(
    ({ failure }) => failure?.message,
  );
  expect(failures).toEqual([undefined, "the host is wanted by a, b, and only one can hold it."]);
});

test("a duplicate of another kind's value gets one warning", () => {
  const [only] = withValueClashes([preview("a", { isDuplicate: true })]);
  expect(only?.warnings).toEqual([expect.stringContaining("another instance holds it")]);
});
