import { findRuleProblems, readRules } from "@slipway/cel";
import {
  applyJsonPatch,
  Budget,
  dns1123Subdomain,
  fieldTests,
  formatYamlDocument,
  goYaml,
  invalid,
  type JsonObject,
  type JsonPatchOperation,
  type JsonValue,
  type KubernetesObject,
  mergePatch,
  parseFieldSelector,
  parseJson,
  parseLabelSelector,
  readJson,
  SlipwayError,
  wireJson,
} from "@slipway/objects";
import {
  applyDefaults,
  dropNulls,
  parseStructuralSchema,
  prune,
  type StructuralSchema,
  stringFormat,
  validate,
  validateKeywords,
} from "@slipway/objects/schema";
import { readYaml } from "@slipway/objects/yaml";
import { expect, test } from "vitest";
import { decodeMessage } from "./generic/go/protobuf/decode-message.ts";
import { readTypedObject } from "./generic/go/typed-object.ts";
import { parseJsonPath } from "./generic/kinds/json-path.ts";
import { KindFieldManager } from "./generic/managed-fields/field-manager.ts";
import { limitUpdateManagers } from "./generic/managed-fields/managed-fields.ts";
import { dedupeOwnerReferences, validateMetadata } from "./generic/registry/metadata.ts";
import { mediaType } from "./generic/serializer/body.ts";
import { parseAccept } from "./generic/serializer/negotiate.ts";
import { strategicMergePatch } from "./generic/serializer/strategic-merge-patch.ts";
import { warningHeaders } from "./generic/serializer/warnings.ts";

/**
 * Whatever reads, checks, changes or writes what a client sends has a row here, with the input that is worst for it. Eight
 * times the input may cost 20 times as much at most; what takes a square of its input costs 64 times.
 */
interface Row {
  readonly name: string;
  /** Its smallest input has so many parts: enough for a millisecond of work. */
  readonly parts: number;
  /**
   * Prepares an input of so many parts. The function that it gives back does the work, and returns what that has cost in
   * steps or characters; where nothing is counted, the time of the processor is taken.
   */
  readonly prepare: (parts: number) => () => unknown;
}

const mostGrowth = 20;
/** Below this the clock says little. In milliseconds. */
const leastTime = 2;

function costOf({ prepare }: Row, parts: number): number {
  const work = prepare(parts);
  let least = Number.POSITIVE_INFINITY;
  for (let run = 0; run < 5; run++) {
    const before = process.cpuUsage();
    const counted = work();
    if (typeof counted === "number") return counted;
    least = Math.min(least, process.cpuUsage(before).user / 1_000);
  }
  return Math.max(least, leastTime);
}

/** Refusals are as good as results: what counts is what they cost. */
function attempt(work: () => unknown): void {
  try {
    work();
  } catch (error) {
    if (!SlipwayError.isSlipwayError(error)) throw error;
  }
}

const attempted = (work: () => unknown) => (): void => attempt(work);

/** The steps that `work` has taken from the budget it is given. */
const counted = (work: (budget: Budget) => unknown) => (): number => {
  const budget = new Budget();
  attempt(() => work(budget));
  return budget.spent;
};

const times = <T>(count: number, make: (index: number) => T): T[] => Array.from({ length: count }, (_, i) => make(i));
const membersOf = <T>(count: number, make: (index: number) => T): Record<string, T> =>
  Object.fromEntries(times(count, (index) => [`m${index}`, make(index)]));
const names = (count: number): string[] => times(count, (index) => `m${index}`);

function schemaOf(raw: JsonObject): StructuralSchema {
  const { schema, problems } = parseStructuralSchema(raw, { rules: "lenient" });
  if (schema === undefined) throw new Error(problems.join());
  return schema;
}

/** The size of schemas. A value that is larger has more work with each of its parts, and a budget for all together. */
const many = names(300);

/** `value` so many times in a list, whose items have a keyword with many words. */
function keyword(name: string, item: JsonObject, value: JsonValue): Row {
  return {
    name: `schema: ${name}`,
    parts: 300,
    prepare: (parts) => {
      const schema = schemaOf({ type: "array", items: item });
      const items = times(parts, () => value);
      return counted((budget) => validate(items, schema, "spec", { budget }));
    },
  };
}

const yaml = (name: string, text: (parts: number) => string, parts = 200): Row => ({
  name: `YAML: ${name}`,
  parts,
  prepare: (count) => {
    const written = text(count);
    return attempted(() => readYaml(written, { source: "body", onDuplicateKey: () => {} }));
  },
});

const metadataRules = { namespaced: false, name: () => [] };
const configMap = (data: JsonObject): JsonObject => ({ kind: "ConfigMap", apiVersion: "v1", metadata: {}, data });

const formats = [
  "byte",
  "cidr",
  "date-time",
  "duration",
  "email",
  "hostname",
  "ipv6",
  "isbn",
  "mac",
  "rgbcolor",
  "uri",
];

const thingManager = new KindFieldManager({
  host: { now: () => new Date(0) },
  kind: "Thing",
  apiVersion: "v1",
  versions: [
    {
      apiVersion: "v1",
      schema: schemaOf({
        type: "object",
        properties: {
          spec: { type: "object", additionalProperties: { type: "object", additionalProperties: { type: "string" } } },
          items: {
            type: "array",
            items: { type: "object", properties: { id: { type: "string" } } },
            "x-kubernetes-list-type": "map",
            "x-kubernetes-list-map-keys": ["id"],
          },
        },
      }),
    },
  ],
});
const thing = (members: JsonObject): KubernetesObject => ({
  apiVersion: "v1",
  kind: "Thing",
  metadata: { name: "x" },
  ...members,
});

/** What the answer has to say, in characters, when `applied` meets what another manager has applied. */
const applied = (applied: KubernetesObject, before?: KubernetesObject) => (): number => {
  const live = before && (thingManager.apply(undefined, before, { manager: "a", force: false }) as KubernetesObject);
  try {
    return JSON.stringify(thingManager.apply(live, applied, { manager: "b", force: false })).length;
  } catch (error) {
    if (!SlipwayError.isSlipwayError(error)) throw error;
    return JSON.stringify(error).length + error.message.length;
  }
};

const rows: readonly Row[] = [
  {
    name: "apply: wrong values below a long key",
    parts: 500,
    prepare: (parts) => applied(thing({ spec: { ["k".repeat(parts * 20)]: membersOf(parts, () => 1) } })),
  },
  {
    name: "apply: conflicts below a long key",
    parts: 500,
    prepare: (parts) => {
      const of = (value: string) => thing({ spec: { ["k".repeat(parts * 20)]: membersOf(parts, () => value) } });
      return applied(of("b"), of("a"));
    },
  },
  {
    name: "apply: items with the same key",
    parts: 1_000,
    prepare: (parts) => {
      const same = thing({ items: times(parts, () => ({ id: "x" })) });
      const live = thingManager.update(undefined, same, "a");
      return () => {
        attempt(() => thingManager.apply(undefined, same, { manager: "b", force: true }));
        attempt(() => thingManager.apply(live, thing({ items: [{ id: "x" }] }), { manager: "b", force: true }));
      };
    },
  },
  {
    name: "a definition: rules, long and many",
    parts: 50,
    prepare: (parts) => {
      const rule = times(parts, (index) => `self != '${index}'`).join(" && ");
      const rules = times(parts, (index) => ({ rule: `self != '${index}'` }));
      const schema = schemaOf({
        type: "object",
        properties: { a: { type: "string", maxLength: 9, "x-kubernetes-validations": [{ rule }, ...rules] } },
      });
      return () => {
        findRuleProblems(schema, "schema");
        readRules(schema)?.check({ a: "x" });
      };
    },
  },
  {
    name: "a definition: JSON paths",
    parts: 200,
    prepare: (parts) => () => {
      for (const part of ["\\", "'", '"', ".a", "[?(", "=", "\\a"]) parseJsonPath(`.a[?(${part.repeat(parts)}`);
    },
  },
  ...["1", "a.", "::", '"\\', "@", "%", "a@", "<", "[", ","].map(
    (part): Row => ({
      name: `schema: formats of ${part}${part}${part}…`,
      parts: 10_000,
      prepare: (parts) => {
        const text = part.repeat(parts);
        return () => {
          for (const format of formats) stringFormat(format)?.(text);
        };
      },
    }),
  ),
  {
    name: "names that fail at their end",
    parts: 50_000,
    prepare: (parts) => () => void dns1123Subdomain(`${"a.".repeat(parts)}!`),
  },
  {
    name: "JSON: duplicates below a long key",
    parts: 2_000,
    prepare: (parts) => {
      const text = `{"${"k".repeat(parts * 10)}":[${times(parts, () => '{"a":1,"a":2}').join()}]}`;
      return () => void readJson(text);
    },
  },
  {
    name: "JSON: one key again and again, far inside",
    parts: 2_000,
    prepare: (parts) => {
      const text = `${'{"k":'.repeat(500)}{${times(parts, () => '"a":1').join()}}${"}".repeat(500)}`;
      return () => void readJson(text);
    },
  },
  {
    name: "JSON: numbers and escapes",
    parts: 5_000,
    prepare: (parts) => {
      const text = `[${times(parts, () => `12345678901234567890,"\\\\\\""`).join()}]`;
      return () => void parseJson(text);
    },
  },
  yaml("a bracket that closes nothing", (parts) => "a: }\n".repeat(parts)),
  yaml("quotes that are not closed", (parts) => 'a: "\n'.repeat(parts)),
  yaml("escapes that kubectl does not know", (parts) => `a: "${"\\/".repeat(parts)}"\n`, 5_000),
  yaml("equal keys", (parts) => "? a\n: 1\n".repeat(parts)),
  yaml("a long key that aliases repeat", (parts) => `? &a ${"k".repeat(parts)}\n: 1\n${"*a : 1\n".repeat(parts)}`),
  yaml("blank lines in a block", (parts) => `a: |1\n${" \n".repeat(parts)} x\n${" \n".repeat(parts)}b: {}\n`, 2_000),
  yaml("kinds in one line", (parts) => `kind: Foo\na: b: ${"kind: ".repeat(parts)}\n`, 2_000),
  yaml("a long text that aliases repeat", (parts) => `a: &a ${"x".repeat(parts)}\nb: [${"*a,".repeat(parts)}]\n`),
  {
    name: "label selector over objects",
    parts: 300,
    prepare: (parts) => {
      const text = [...names(parts).map((name) => `!${name}`), ...names(parts).map((name) => `x!=${name}`)].join();
      const objects = times(parts, () => ({ app: "web", x: "y" }));
      return () => {
        const selector = parseLabelSelector(text);
        for (const labels of objects) selector.matches(labels);
      };
    },
  },
  {
    name: "field selector over objects",
    parts: 2_000,
    prepare: (parts) => {
      const text = names(parts)
        .map((name) => `metadata.name!=${name}`)
        .join();
      return () => {
        const test = fieldTests(parseFieldSelector(text)).get("metadata.name");
        for (let index = 0; index < parts; index++) test?.("x");
      };
    },
  },
  keyword("required", { type: "object", required: many }, {}),
  keyword("enum of words", { enum: many }, "x"),
  keyword("enum of objects", { enum: many.map((name) => ({ name })) }, { name: "x" }),
  keyword("properties", { properties: Object.fromEntries(many.map((name) => [name, { type: "string" }])) }, {}),
  keyword("anyOf", { anyOf: many.map(() => ({ type: "string" })) }, 1),
  keyword("a pattern", { pattern: "^x{900}$" }, "x".repeat(900)),
  {
    name: "schema: keys of lists",
    parts: 300,
    prepare: (parts) => {
      const keys = { "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": names(parts) };
      const schema = schemaOf({ type: "array", items: { type: "array", items: {}, ...keys } });
      const items = times(parts, () => [{ m0: 1 }, { m0: 1 }]);
      return () => void validate(items, schema, "spec");
    },
  },
  {
    name: "schema: unique items and sets",
    parts: 1_000,
    prepare: (parts) => {
      const schema = schemaOf({ type: "array", uniqueItems: true, "x-kubernetes-list-type": "set" });
      const items = times(parts, (index) => ({ index }));
      return () => void validate(items, schema, "spec");
    },
  },
  {
    name: "schema: wrong items below a long key",
    parts: 500,
    prepare: (parts) => {
      const schema = schemaOf({ additionalProperties: { items: { type: "integer" } } });
      const value = { ["k".repeat(parts * 20)]: times(parts, () => "x") };
      return () => {
        const { status } = invalid({ group: "g", kind: "K" }, "n", validate(value, schema, "spec"));
        return JSON.stringify(status).length;
      };
    },
  },
  {
    name: "schema: a change far inside what stays",
    parts: 12,
    prepare: (parts) => {
      let raw: JsonObject = { "x-kubernetes-preserve-unknown-fields": true };
      let [value, old]: JsonValue[] = [1, 2];
      for (let level = 0; level < parts; level++) {
        raw = { type: "object", properties: { z: raw } };
        const same = times(100, () => ({}));
        value = { same, z: value ?? null };
        old = { same: [...same].map(() => ({})), z: old ?? null };
      }
      const schema = schemaOf(raw);
      return () => void validateKeywords(value ?? null, schema, "spec", { old });
    },
  },
  {
    name: "schema: defaults",
    parts: 100,
    prepare: (parts) => {
      const properties = Object.fromEntries(many.map((name) => [name, { type: "string", default: "x" }]));
      const schema = schemaOf({ items: { properties } });
      const items = times(parts, () => ({}));
      return counted((budget) => applyDefaults(items, schema, budget));
    },
  },
  {
    name: "schema: members that nobody knows, and nulls",
    parts: 1_000,
    prepare: (parts) => {
      const schema = schemaOf({ properties: { a: { properties: {} } } });
      const value = { a: membersOf(parts, () => null), ...membersOf(parts, () => null) };
      return () => {
        prune(value, schema);
        dropNulls(value, schema);
      };
    },
  },
  {
    name: "a definition: list keys, and defaults inside each other",
    parts: 50,
    prepare: (parts) => {
      const item = { type: "object", required: names(parts), properties: membersOf(parts, () => ({ type: "string" })) };
      const keys = { "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": names(parts) };
      const list = { type: "array", items: item, default: times(10, (m0) => ({ m0 })), ...keys };
      const raw = { type: "object", properties: { spec: { type: "object", properties: { list }, default: {} } } };
      return () => void parseStructuralSchema(raw);
    },
  },
  {
    name: "JSON patch: copies and inserts in turn",
    parts: 200,
    prepare: (parts) => {
      const document = { a: 1, list: times(parts * 100, () => 0) };
      const patch = times(
        parts,
        (index): JsonPatchOperation =>
          index % 2 === 0 ? { op: "copy", from: "/a", path: "/b" } : { op: "add", path: "/list/0", value: 1 },
      );
      return counted((budget) => applyJsonPatch(document, patch, { budget }));
    },
  },
  {
    name: "JSON patch: tests of a large object",
    parts: 200,
    prepare: (parts) => {
      const document = { a: membersOf(parts * 10, () => 0) };
      const patch = times(parts, (): JsonPatchOperation => ({ op: "test", path: "/a", value: {} }));
      return counted((budget) => applyJsonPatch(document, patch, { budget }));
    },
  },
  {
    name: "merge patch",
    parts: 2_000,
    prepare: (parts) => {
      const target = { a: membersOf(parts, (index) => ({ index })) };
      const patch = { a: membersOf(parts, () => ({ index: null, b: 1 })) };
      return () => void mergePatch(target, patch, { lenient: true });
    },
  },
  {
    name: "strategic merge patch: lists with keys, in an order",
    parts: 500,
    prepare: (parts) => {
      const ports = times(parts, (port) => ({ port, name: `p${port}` }));
      const patch = { spec: { ports: [...ports].reverse(), "$setElementOrder/ports": [...ports].reverse() } };
      return attempted(() => strategicMergePatch({ spec: { ports } }, patch, "core.v1.Service"));
    },
  },
  {
    name: "a built-in kind: members that it does not have",
    parts: 1_000,
    prepare: (parts) => {
      const value = { ...configMap(membersOf(parts, () => "x")), ...membersOf(parts, () => "x") };
      return () => void readTypedObject(value, "core.v1.ConfigMap", "body");
    },
  },
  {
    name: "protobuf: one key again and again",
    parts: 5_000,
    prepare: (parts) => {
      const entry = [0x12, 5, 0x0a, 1, 0x61, 0x12, 0]; // data: { a: "" }
      const bytes = Uint8Array.from({ length: parts * entry.length }, (_, index) => entry[index % entry.length] ?? 0);
      return () => void decodeMessage(bytes, "core.v1.ConfigMap");
    },
  },
  {
    name: "metadata: labels, annotations and finalizers",
    parts: 500,
    prepare: (parts) => {
      const wrong = Object.fromEntries(times(parts, (index) => [`-${index}`, "-"]));
      const metadata = { name: "x", labels: wrong, annotations: wrong, finalizers: Object.keys(wrong) };
      return () => void validateMetadata(metadata, metadataRules);
    },
  },
  {
    name: "metadata: owners, each a controller",
    parts: 500,
    prepare: (parts) => {
      const owner = { apiVersion: "v1", kind: "Pod", controller: true };
      const ownerReferences = times(parts, (index) => ({ ...owner, name: `o${index}`, uid: `${index}` }));
      const metadata = { name: "x", ownerReferences };
      const object: KubernetesObject = { apiVersion: "v1", kind: "ConfigMap", metadata };
      return () => {
        validateMetadata(metadata, metadataRules);
        dedupeOwnerReferences(object, "body", () => {});
      };
    },
  },
  {
    name: "managedFields: many managers that are folded into one",
    parts: 100,
    prepare: (parts) => {
      const manager = { operation: "Update", apiVersion: "v1", subresource: "" } as const;
      const managers = new Map(names(parts).map((name) => [name, { ...manager, name, fields: { [`f:${name}`]: {} } }]));
      return () => void limitUpdateManagers(managers);
    },
  },
  {
    name: "an error that names a large value each time",
    parts: 200,
    prepare: (parts) => {
      const value = "<".repeat(parts * 100);
      const errors = times(parts, (index) => ({ type: "FieldValueInvalid" as const, field: `spec.f${index}`, value }));
      return () => invalid({ group: "", kind: "K" }, value, errors).message.length;
    },
  },
  {
    name: "answers: characters that are escaped, indented",
    parts: 3_000,
    prepare: (parts) => {
      const value = { text: "<&>".repeat(parts), list: times(parts, () => ({})) };
      return () => void wireJson(value, true);
    },
  },
  {
    name: "answers: YAML",
    parts: 2_000,
    prepare: (parts) => {
      const value = {
        text: " a".repeat(parts),
        control: "\u0001 ".repeat(parts),
        list: times(parts, () => ({ a: [] })),
      };
      return () => void goYaml(value);
    },
  },
  {
    name: "files: YAML with many line breaks",
    parts: 5_000,
    prepare: (parts) => {
      const value = {
        inside: `a${"\n".repeat(parts)}b`,
        behind: `a${"\n".repeat(parts)}`,
        blanks: `a\n${" ".repeat(parts)}b`,
      };
      return () => void formatYamlDocument(value);
    },
  },
  {
    name: "headers: Accept, Content-Type and warnings",
    parts: 1_000,
    prepare: (parts) => {
      const headers = { "content-type": `a/b${'; a="\\"" '.repeat(parts)}!` };
      const body = { async *[Symbol.asyncIterator]() {} };
      const request = { method: "POST", url: "/", headers, body, signal: new AbortController().signal };
      const [accept, warnings] = ["a/b;q=0.1,".repeat(parts), names(parts)];
      return () => {
        parseAccept(accept);
        mediaType(request);
        warningHeaders(warnings);
      };
    },
  },
];

test.for(rows)("$name", (row) => {
  const cost = costOf(row, row.parts);
  let grown = Number.POSITIVE_INFINITY;
  // A busy machine makes everything dearer for a while, and nothing cheaper.
  for (let attempt = 0; attempt < 3 && grown > mostGrowth * cost; attempt++) {
    grown = Math.min(grown, costOf(row, 8 * row.parts));
  }
  if (grown <= mostGrowth * cost) return;
  const curve = [cost, costOf(row, 2 * row.parts), costOf(row, 4 * row.parts), grown];
  expect.fail(`1, 2, 4 and 8 times the input cost ${curve.map((value) => value.toFixed(1)).join(", ")}`);
});
