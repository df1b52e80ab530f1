import { createHash, createHmac } from "node:crypto";
import { buildKind } from "@slipway/kinds/build";
import { createRenderer, type RenderInput } from "@slipway/kinds/sandbox";
import { afterAll, expect, test } from "vitest";
import { kindFolder } from "../../support/kind-folder.ts";

/** Each is one line of the module, which an instance chooses by its name. */
const failures: Record<string, readonly [code: string, message: string]> = {
  throws: ['throw new Error("no such size")', "no such size"],
  undefined: ["return spec.a.b", "TypeError: cannot read property 'b' of undefined"],
  loops: ["for (;;) try { for (;;); } catch {}", "the render exceeded its limit of about a second of work"],
  backtracks: ['return { a: /(a+)+$/.test("a".repeat(60) + "b") }', "the render exceeded its limit of about a second"],
  eats: ["const all = []; for (;;) all.push(new Uint8Array(1e7))", "the render exceeded its limit of 64 MiB"],
  recurses: ["const f = () => f() + 1; return f()", "stack overflow"],
  now: ["return { a: Date.now() }", "The clock is not available"],
  date: ["return { a: new Date() }", "The clock is not available"],
  random: ["return { a: Math.random() }", "Math.random is not available"],
  helm: ['new Helm(chart, "a", { chart: "a" })', "Helm is not available"],
  include: ['new Include(chart, "a", { url: "a.yaml" })', "Include is not available"],
  files: ['readFileSync("a")', "fs.readFileSync is not available"],
  leaks: ['throw new Error(secret("a") + " " + btoa(secret("old")))', "*** ***"],
  unread: ['lookup("secrets", "a")', 'lookup cannot read secrets. Add "secrets"'],
  elsewhere: ['lookup("configmaps", "a", "other")', "lookup cannot read in other"],
  lazy: ['map("a", Lazy.any({ produce() { throw new Error("late") } }))', "Failed serializing"],
};
const others: Record<string, string> = {
  state: "Object.prototype.seen = count++; return { count, config }",
  needs: 'try { return { found: lookup("configmaps", "a")?.data ?? null } } catch {}',
  pair: 'const a = map("a", { x: secret("new"), y: secret("old") }); a.addDependency(map("b")); return observed(a)?.data',
  many: 'for (let i = 0; i < 1001; i++) map("m" + i)',
  reworded: 'try { lookup("secrets", "a") } catch (error) { error.message = "no"; throw error }',
  rewordedOfHost: 'try { lookup("configmaps", "a", "other") } catch (error) { error.message = "no"; throw error }',
  asReleased: 'throw new Error("lookup cannot read secrets. Add it.")',
  nan: 'map("a", { x: 0 / 0 })',
  hook: 'map("a").metadata.addAnnotation("helm.sh/hook", "pre-install")',
  promise: "return Promise.resolve()",
  survives: "try { return { size: new Uint8Array(3e8).length } } catch {}",
  supplied: `const url = new URL("/a b?x=1", "https://é.example"); url.searchParams.set("y", "&"); url.port = "8443"; const same = { a: 1 }; console.log("hello", same, secret("old")); return { url, hour: new Date(0).getHours(), sha: createHash("sha256").update("é").digest("hex"), mac: createHmac("md5", "k").update(new TextEncoder().encode("é")).digest().toString("base64"), base64: Buffer.from("é\\0").toString("base64"), yaml: Yaml.stringify({ same, again: same }), clone: [...structuredClone(new Set([same]))], intl: typeof Intl }`,
};
const lines = [...Object.entries(failures).map(([name, [code]]) => [name, code]), ...Object.entries(others)];
const lineOf = (name: string): number => 7 + lines.findIndex(([each]) => each === name);

const module = kindFolder().kind(
  "thing.ts",
  `reads: ["configmaps"], config: { type: "object", properties: { domain: { type: "string", default: "a.example" } } },
render(chart, { name, spec, config, secret, observed, lookup }) { const map = (name, data) => new ApiObject(chart, name, { apiVersion: "v1", kind: "ConfigMap", metadata: { name }, data });
${lines.map(([name, code]) => `if (name === "${name}") { ${code} }`).join("\n")}
}`,
  'import { readFileSync } from "node:fs"; import { createHash, createHmac } from "node:crypto"; let count = 0;',
);
const code = (await buildKind(module)).definition.spec;
const logged: string[] = [];
const renderer = createRenderer({ log: (line) => logged.push(line) });
afterAll(() => renderer[Symbol.asyncDispose]());

const render = (name: string, input: Partial<RenderInput> = {}, revision = "one") =>
  renderer.render(revision, code, {
    name,
    namespace: "shop",
    spec: {},
    secrets: { old: "s3cret" },
    observed: [],
    lookups: [],
    ...input,
  });

test.for(Object.entries(failures))("%s: fails with file and line, and leaves no trace", async ([name, [, fact]]) => {
  const result = await render(name);
  const message = result.outcome === "failed" ? result.message.replace(/:\d+: /, ": ") : result.outcome;
  expect(message).toContain(`thing.ts:${lineOf(name)}: ${fact}`);
  expect(await render("state")).toMatchObject({
    status: { count: 1, config: { domain: "a.example" } },
    observes: false,
  });
});

test.for([
  ["many", "render created 1001 objects. The limit is 1000."],
  ["nan", "thing.ts:6: a: data.x is NaN"],
  ["promise", "must be synchronous"],
  ["survives", "limit of 64 MiB"],
])("%s fails", async ([name = "", fact = ""]) => {
  expect(await render(name)).toEqual({ outcome: "failed", message: expect.stringContaining(fact) });
});

test("a Helm hook is a child", async () => {
  expect(await render("hook")).toMatchObject({ outcome: "rendered", children: [{ component: "a" }] });
});

test("a lookup beyond the kind's bounds is told from other failures", async () => {
  expect([await render("unread"), await render("elsewhere")]).toMatchObject([
    { isNotAllowed: true },
    { isNotAllowed: true },
  ]);
  expect(await render("now")).not.toHaveProperty("isNotAllowed");
});

test.for(["reworded", "rewordedOfHost", "asReleased"])(
  "a refused lookup is known whatever its message, and as earlier bundles throw it: %s",
  async (name) => expect(await render(name)).toMatchObject({ isNotAllowed: true }),
);

test("a lookup is asked for even if the module catches, and then answered", async () => {
  const lookup = { resource: "configmaps", name: "a" };
  expect(await render("needs")).toEqual({ outcome: "needs", lookup });
  expect(await render("needs", { lookups: [{ ...lookup, object: undefined }] })).toMatchObject({
    status: { found: null },
  });
});

test("children have their place and dependencies, and only missing secrets are generated", async () => {
  const live = {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "a", namespace: "shop" },
    data: { live: "yes" },
  };
  const result = await render("pair", { observed: [{ ...live, apiVersion: "other.example/v1", data: {} }, live] });
  if (result.outcome !== "rendered") throw new Error(JSON.stringify(result));
  expect(result).toMatchObject({ status: { live: "yes" }, observes: true });
  expect(result.generated).toEqual({ new: expect.stringMatching(/^[A-Za-z0-9]{32}$/) });
  const [b, a] = result.children;
  expect(a?.value.toJSON()).toEqual({ ...live, data: { x: result.generated.new, y: "s3cret" } });
  expect(a?.location).toEqual({ file: "thing.ts", line: 6 });
  expect(a?.dependsOn?.map((other) => other === b)).toEqual([true]);
});

test("the supplied functions give Node's results", async () => {
  expect(await render("supplied")).toMatchObject({
    status: {
      url: "https://xn--9ca.example:8443/a%20b?x=1&y=%26",
      hour: 0,
      sha: createHash("sha256").update("é").digest("hex"),
      mac: createHmac("md5", "k").update("é").digest("base64"),
      base64: Buffer.from("é\0").toString("base64"),
      yaml: "same:\n  a: 1\nagain:\n  a: 1\n",
      clone: [{ a: 1 }],
      intl: "undefined",
    },
  });
  expect(logged).toEqual(['hello {"a":1} ***']);
});

test("another kind does not wait for every instance of one that loops", async () => {
  await using own = createRenderer();
  const input = { spec: {}, secrets: {}, observed: [], lookups: [] };
  let ended = 0;
  for (let i = 0; i < 100; i++)
    void own.render("bad", code, { ...input, name: "loops", namespace: `n${i}` }).then(() => ended++);
  expect(await own.render("good", code, { ...input, name: "state", namespace: "a" })).toMatchObject({
    outcome: "rendered",
  });
  expect(ended).toBeLessThan(50);
});

test("code that is no bundle fails", async () => {
  const input = { name: "a", namespace: "", spec: {}, secrets: {}, observed: [], lookups: [] };
  expect(await renderer.render("junk", { bundle: "AAAA" }, input)).toMatchObject({ outcome: "failed" });
});
