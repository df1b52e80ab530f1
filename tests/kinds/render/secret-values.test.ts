import type { RenderContext } from "@slipway/kinds";
import { buildKind } from "@slipway/kinds/build";
import { createRenderer, type RenderInput } from "@slipway/kinds/sandbox";
import type { JsonObject } from "@slipway/objects";
import { renderKind } from "slipway/testing";
import { afterAll, expect, test } from "vitest";
import { kindFolder } from "../../support/kind-folder.ts";

const folder = kindFolder();
const module = folder.kind(
  "thing.ts",
  `creates: ["secrets"], spec: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
render(chart, { spec, secret }) {
  const values = spec.keys ? spec.keys.map(secret) : spec.calls.map(([key, options]) => secret(key, options));
  if (spec.throws) throw new Error(values.flatMap((each) => [each, encodeURIComponent(each), btoa(each)]).join(" "));
  new ApiObject(chart, "s", { apiVersion: "v1", kind: "Secret", metadata: { name: "s" }, stringData: { ...values } });
}`,
);
const code = (await buildKind(module)).definition.spec;
const renderer = createRenderer();
afterAll(() => renderer[Symbol.asyncDispose]());

async function render(spec: JsonObject, secrets: RenderInput["secrets"] = {}) {
  const input = { name: "a", namespace: "shop", spec, secrets, observed: [], lookups: [] };
  const result = await renderer.render("one", code, input);
  if (result.outcome !== "rendered") return { failure: "message" in result ? result.message : "", generated: {} };
  const { stringData } = (result.children[0]?.value.toJSON() ?? {}) as { stringData: Record<string, string> };
  return { values: Object.values(stringData), generated: result.generated };
}

const forms: [JsonObject, RegExp][] = [
  [{}, /^[A-Za-z\d]{32}$/],
  [{ length: 8 }, /^[A-Za-z\d]{8}$/],
  [{ format: "alphanumeric", length: 100 }, /^[A-Za-z\d]{100}$/],
  [{ format: "hex" }, /^[\da-f]{64}$/],
  [{ format: "hex", length: 33 }, /^[\da-f]{33}$/],
  [{ format: "hex", bytes: 16 }, /^[\da-f]{32}$/],
  [{ format: "base64" }, /^[A-Za-z\d+/]{43}=$/],
  [{ format: "base64", length: 24 }, /^[A-Za-z\d+/]{24}$/],
  [{ format: "base64", bytes: 16 }, /^[A-Za-z\d+/]{22}==$/],
];

test.for(forms)("a value with the options %j has that form, stays, and is masked", async ([options, form]) => {
  const calls = [["a", options]];
  const { values, generated } = await render({ calls });
  expect(values).toEqual([expect.stringMatching(form)]);
  expect((await render({ calls })).values).not.toEqual(values);
  expect(await render({ calls }, generated)).toEqual({ values, generated: {} });
  expect(await render({ keys: ["a"] }, generated)).toEqual({ values, generated: {} });
  expect((await render({ calls, throws: true })).failure).toMatch(/: \*\*\* \*\*\* \*\*\*$/);
});

test("placeholders have the form that is asked for, differ by key, and are the same on every run", async () => {
  const calls = [...forms.map(([options], index) => [`user ${index}@example.com`, options]), ["password"]];
  const instance = { apiVersion: "acme.example/v1", kind: "Thing", metadata: { name: "a" }, spec: { calls } };
  const { children } = await renderKind(module, instance);
  const values = Object.values(children[0]?.stringData ?? {});
  expect(values).toEqual([...forms.map(([, form]) => expect.stringMatching(form)), "placeholderpassword000004889ba9b"]);
  expect(new Set(values).size).toBe(calls.length);
  expect((await renderKind(module, instance)).children).toEqual(children);
});

test("any text is a key, has a value of its own, and is stored under a name that a Secret accepts", async () => {
  const plain = ["password", "a_40b", ".env", "constructor", "x".repeat(253)];
  const mail = "jane_40example.com.slipway-35b8314af82886e7e4bc816a";
  const long = ["1", "2"].map((end) => "é".repeat(300) + end);
  const others = ["jane@example.com", mail, "a@b", "a b", "", ".", "..a", "__proto__", "a\n", "\ud800", "\ud801"];
  const keys = [...plain, ...others, ...long];
  const { values, generated } = await render({ keys });
  expect(new Set(values).size).toBe(keys.length);
  expect(Object.keys(generated).slice(0, plain.length + 1)).toEqual([...plain, mail]);
  for (const entry of Object.keys(generated)) expect(entry).toMatch(/^(?!\.$|\.\.)[-.\w]{1,253}$/);
  expect(await render({ keys }, generated)).toEqual({ values, generated: {} });
});

test.for<[string, JsonObject, string | undefined]>([
  ["not-hex!", { format: "hex" }, "is not hex"],
  ["abcdabcd", { format: "hex", length: 64 }, "has another length"],
  ["abcdabcd", { format: "base64", bytes: 32 }, "has another number of bytes"],
  ["abcdabcde", { format: "base64" }, "is not base64"],
  ["pass-word", { format: "alphanumeric" }, "is not alphanumeric"],
  ["pass-word", { length: 9 }, undefined],
  ["ABCDEF01", { format: "hex" }, undefined],
])("the stored value %s with the options %j: %s", async ([stored, options, misfit]) => {
  const { failure, ...rest } = await render({ calls: [["a", options]] }, { a: stored });
  if (misfit === undefined) return void expect(rest).toEqual({ values: [stored], generated: {} });
  expect(failure).toContain(`the instance already has a value for this key, which ${misfit}.`);
  expect(failure).not.toContain(stored);
});

test("each remedy for a value that does not fit gets through, and the one that keeps it comes first", async () => {
  const [key, options] = ["jane@example.com", { format: "hex", length: 64 }];
  const { values, generated: stored } = await render({ keys: [key] });
  const { failure = "" } = await render({ calls: [[key, options]] }, stored);
  const [keeps, renews] = [...failure.matchAll(/write secret\((.*?)\)\. /g)].map(([, args = ""]) =>
    JSON.parse(`[${args.replace(/(\w+): /g, '"$1": ')}]`),
  );
  expect((await render({ calls: [keeps] }, stored)).values).toEqual(values);
  const hex = [expect.stringMatching(/^[\da-f]{64}$/)];
  expect((await render({ calls: [renews] }, stored)).values).toEqual(hex);
  expect(failure, "in a preview, the code that still runs would fill an emptied key").not.toContain("only this");
});

test.for<[JsonObject["calls"] & {}, string]>([
  [[["a", 64]], "the options must be an object"],
  [[["a", { size: 64 }]], '"size" is no option'],
  [[["a", { format: "toString" }]], 'format must be "alphanumeric", "hex" or "base64"'],
  [[["a", { length: 7 }]], "length must be a whole number from 8 to 1024"],
  [[["a", { format: "hex", bytes: 8.5 }]], "bytes must be a whole number"],
  [[["a", { format: "hex", bytes: 8, length: 16 }]], "either length"],
  [[["a", { bytes: 8 }]], "bytes needs the format"],
  [[["a", { format: "base64", length: 30 }]], "write bytes: 30"],
  [[[null]], "the key must be a string"],
  [[["a"], ["a", { length: 9 }]], 'secret("a") comes first, and its value has another length'],
])("the calls %j are refused", async ([calls, message]) => {
  expect((await render({ calls })).failure).toContain(message);
});

test.for<[string, number]>([
  ['render(chart, { secret }) { secret("a", { format: "hex" }) }', 5],
  ['render(chart, context) { context.secret("a", { length: 64 }) }', 5],
  ['render(chart, { secret }) { secret("a") }', 1],
  ['render(chart, context) { const secret = (...all) => all; secret("a", { token: context.secret("a") }) }', 1],
])("a module with %s has format %i", async ([members, format]) => {
  const { definition } = await buildKind(folder.kind("format.ts", `creates: ["secrets"], ${members}`));
  expect(definition.spec.format).toBe(format);
});

test("secret can still be passed to map, and replaced by a function of one parameter", () => {
  const context: Pick<RenderContext, "secret"> = { secret: (key: string) => key.toUpperCase() };
  expect(["a", "b"].map(context.secret)).toEqual(["A", "B"]); // above all, this compiles
});
