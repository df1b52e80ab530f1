import type { KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { formatGrant, type Grantee, instanceLabelOf, parseGrant } from "../../record/grant.ts";
import { hasUnmarkedValue, withUniqueValues } from "../../record/unique-values.ts";
import { belongsToNoGrantee, granteesWith, mayStillHaveValue, valueAvailabilityOf } from "./who-may-use.ts";

const value = "host=a.example";
const instanceIn = (namespace: string) => ({ definition: "apps.acme.example", namespace, name: "shop" });
const childIn = (namespace: string) => ({ group: "", version: "v1", kind: "Route", namespace, name: "shop" });
const first: Grantee = { ...instanceIn("east"), children: [childIn("east")] };
const second: Grantee = { ...instanceIn("west"), children: [childIn("west")], isDuplicate: true };
const wish = { instance: instanceIn("west"), child: childIn("west"), value };

function route({
  host = "a.example",
  notes = [value],
  namespace = "east",
  id = instanceLabelOf(first),
  manager = `slipway:app:${instanceLabelOf(first)}`,
} = {}) {
  const managedFields = [
    {
      manager,
      operation: "Apply",
      apiVersion: "v1",
      fieldsV1: { "f:metadata": { "f:annotations": { "f:slipway/unique": {} } } },
    },
  ];
  const metadata = { name: "shop", namespace, labels: { "slipway/instance": id }, managedFields };
  return withUniqueValues({ apiVersion: "v1", kind: "Route", metadata, spec: { host } }, notes) as KubernetesObject;
}

test.for([
  ["a stranger", {}, [first], "taken"],
  ["a copy with the note and the labels", { live: route({ namespace: "west" }) }, [first], "taken"],
  [
    "a namesake of another kind",
    { instance: { ...first, definition: "other" }, child: childIn("east") },
    [first],
    "taken",
  ],
  ["the adopter of the child", { child: childIn("east"), live: route() }, [first], "granted"],
  ["a relative", { relatives: [first] }, [first], "granted"],
  ["one that predates the mark", { predatesMark: true }, [first], "duplicate"],
  ["a listed duplicate", {}, [first, second], "duplicate"],
  ["a duplicate whose grantee has left", {}, [second], "granted"],
  ["anybody, if the grant cannot be read", { predatesMark: true }, [], "taken"],
] as const)("the availability of %s", ([, more, grantees, availability]) => {
  expect(valueAvailabilityOf({ ...wish, ...more }, { value, grantees })).toBe(availability);
});

test("a grant is written only for a new grantee or child", () => {
  const grant = { value, grantees: [first] };
  expect(granteesWith(wish, grant)).toBeUndefined();
  expect(granteesWith({ value, instance: first, child: childIn("east") }, grant)).toBeUndefined();
  expect(granteesWith({ ...wish, instance: first }, grant)?.[0]?.children).toEqual([childIn("east"), childIn("west")]);
  expect(granteesWith({ ...wish, predatesMark: true }, grant)).toEqual([first, second]);
});

test.for([
  ["the controller has noted it", {}, true, true],
  ["the controller has noted another", { notes: ["host=b"] }, false, false],
  ["a tenant has changed the note", { notes: ["host=b"], manager: "kubectl" }, false, true],
  ["a tenant has noted it on an applied child", { manager: "kubectl" }, true, false],
  ["the child has a new owner that is not listed yet", { id: "other" }, false, true],
  ["another object has the name", { id: "other", notes: [] }, false, false],
] as const)("whether a value is live if %s", ([, shape, isApplied, expected]) => {
  expect(mayStillHaveValue(first, route(shape as object), { value, grantees: [first] }, isApplied)).toBe(expected);
});

test.for([
  ["a.example", [], true],
  ["A.example.", [], true],
  ["a.example.org", [], false],
  ["www.a.example", [], false],
  ["a.example", [value], false],
] as const)("whether a child with the host %s and the marks %j predates the mark", ([host, notes, expected]) => {
  expect(hasUnmarkedValue(route({ host, notes: [...notes] }), route(), value)).toBe(expected);
});

test("a grant of a newer format makes no child an outsider", () => {
  const [stored, copy] = [formatGrant(value, [first]), route({ namespace: "west" })];
  const newer = JSON.parse(JSON.stringify(stored).replace(":1,", ":2,"));
  expect([route(), copy].map((each) => belongsToNoGrantee(each, parseGrant(stored)))).toEqual([false, true]);
  expect(belongsToNoGrantee(copy, parseGrant(newer))).toBe(false);
});
