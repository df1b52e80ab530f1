import { expect, test } from "vitest";
import type { JsonValue } from "../index.ts";
import { locateField, readField, replaceField } from "./field-steps.ts";

const object = {
  data: { "a.b": "1", a: "2", "x[0]": "3" },
  spec: {
    replicas: 3,
    containers: [
      { name: "init", image: "a" },
      { name: "web", image: "b" },
    ],
    ports: [{ port: 53, protocol: "UDP" }, { port: 53 }],
    finalizers: ["x.io/f", "y"],
  },
} as const satisfies JsonValue;

test.for([
  { rule: "a member", path: ".spec.replicas", value: 3 },
  { rule: "the longest name that fits", path: ".data.a.b", value: "1" },
  { rule: "a name that is the start of another", path: ".data.a", value: "2" },
  { rule: "an item by its key", path: '.spec.containers[name="web"].image', value: "b" },
  {
    rule: "an item by several keys, one of them a default",
    path: '.spec.ports[port=53,protocol="TCP"]',
    value: { port: 53 },
  },
  { rule: "an item of a set", path: '.spec.finalizers[="y"]', value: "y" },
  { rule: "an item by its place", path: ".spec.containers[0].name", value: "init" },
  { rule: "what is not there", path: ".spec.paused", value: undefined },
])("$rule: $path", ({ path, value }) => {
  const steps = locateField(object, path);
  expect(steps === undefined ? undefined : readField(object, steps)).toEqual(value);
});

test("a field is replaced or left out, and the object given stays as it is", () => {
  const before = structuredClone(object);
  const steps = locateField(object, '.spec.containers[name="web"].image') ?? [];
  expect(replaceField(object, steps, "c")).toMatchObject({ spec: { containers: [{ image: "a" }, { image: "c" }] } });
  expect(replaceField(object, steps, undefined)).toMatchObject({ spec: { containers: [{}, { name: "web" }] } });
  expect(replaceField(object, ["spec", "containers", 0], undefined)).toMatchObject({
    spec: { containers: [{ name: "web" }] },
  });
  expect(object).toEqual(before);
});
