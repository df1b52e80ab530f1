import { expect, test } from "vitest";
import { findSecretSeeds } from "./seed-secret.ts";

const secret = { apiVersion: "v1", kind: "Secret", metadata: { name: "db" } };

test.for<[string, Record<string, string>, Record<string, string>, string | undefined]>([
  ["a whole entry", { a: "NEW" }, { a: "old" }, "old"],
  ["a part of a URL", { a: "db://u:NEW@h" }, { a: "db://u:old@h" }, "old"],
  ["a whole entry before a URL", { a: "db://u:NEW@h", b: "NEW" }, { a: "db://u:o%2F@h", b: "o/" }, "o/"],
  ["a URL that differs elsewhere", { a: "db://u:NEW@h" }, { a: "db://u:old@other" }, undefined],
  ["another entry", { a: "NEW" }, { b: "old" }, undefined],
  ["an empty entry", { a: "NEW" }, { a: "" }, undefined],
  ["bytes that are no text", { a: "NEW" }, { a: "\xff\xfe" }, undefined],
])("the seed from %s", ([, stringData, present, value]) => {
  const data = Object.fromEntries(Object.entries(present).map(([key, text]) => [key, btoa(text)]));
  const seeds = findSecretSeeds({ key: "NEW" }, [{ rendered: { ...secret, stringData }, live: { ...secret, data } }]);
  expect(seeds.map((seed) => seed.value)).toEqual(value === undefined ? [] : [value]);
});
