import type { JsonObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { SpecResolver } from "./resolve-spec.ts";

const object = (properties: JsonObject, more: JsonObject = {}) => ({ type: "object", properties, ...more });
const [text, size] = [{ type: "string" }, { type: "integer", default: 1 }];
const routes = (fields: JsonObject) => ({ type: "array", items: object({ path: text, ...fields }) });
const labels = { type: "object", additionalProperties: text };

const known = object({ host: text, labels, routes: routes({}), database: object({ name: text }) });
const served = object({
  host: text,
  labels,
  routes: routes({ size }),
  database: object({ name: text, size }),
  size,
  cache: object({ size }),
  backup: object({ size }, { default: {} }),
});

test.for<[JsonObject, string[]]>([
  [{ host: "a", labels: { any: "b" } }, []],
  [{ size: 1, database: { size: 1 }, routes: [{ path: "/" }], backup: { size: 1 } }, []],
  [{ size: 2 }, ["spec.size"]],
  [{ database: { name: "a", size: 2 } }, ["spec.database.size"]],
  [{ routes: [{ path: "/" }, { size: 2 }] }, ["spec.routes[1].size"]],
  [{ cache: {} }, ["spec.cache"]],
  [{ backup: { size: 2 } }, ["spec.backup"]],
])("of the spec %j, earlier code would ignore %j", ([spec, fields]) => {
  expect(new SpecResolver(served).fieldsUnknownTo(known, spec)).toEqual(fields);
});
