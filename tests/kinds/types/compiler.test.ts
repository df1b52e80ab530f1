/** What the compiler and the editor tell the author of a kind. */
import { spawnSync } from "node:child_process";
import { cpSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { kindFolder } from "../../support/kind-folder.ts";

const repository = resolve(import.meta.dirname, "../../..");
const folder = kindFolder();

const status = 'status: z.object({ phase: z.enum(["Up", "Down"]), server: z.object({ port: z.int() }).optional() }),';
const mistakes = [
  { render: 'render(_) { return { phase: "Op" }; }', says: /status\.phase must be.*"Up".*but is.*"Op"/ },
  {
    render: 'render: (_, { name }) => ({ phase: "Up", server: { port: name } })',
    says: /status\.server\.port must be", number, "but is", string/,
  },
  { render: 'render(_) { return { fase: "Up" }; }', says: /status has no field fase/ },
  { render: "render(_) { return {}; }", says: /status\.phase is missing/ },
  { render: "render(_) {}", says: /render must return the status/ },
  {
    render: 'render(_, { name }) { if (name) return; return { phase: "Up" }; }',
    says: /render must return the status/,
  },
  { render: 'async render(_) { return { phase: "Up" }; }', says: /render must not be async/ },
  { render: "async render(_) {}", lacksStatus: true, says: /render must not be async/ },
  {
    render: 'render(_, { lookup }) { lookup(ConfigMap, "a")?.date; }',
    lacksStatus: true,
    says: /'date' does not exist on type 'ConfigMapProps/,
  },
  {
    render: "render(_, { list }) { list(Namespace)[0]?.status?.phaze; }",
    lacksStatus: true,
    says: /Did you mean 'phase'/,
  },
];

/** `render` is on line 9. The spec is large, because the compiler's own errors grow with it. */
const moduleOf = ({ render, lacksStatus }: (typeof mistakes)[number]) => `import { defineKind } from "@slipway/kinds";
import * as z from "zod";
import { ConfigMap, Namespace } from "./imports/core-v1.ts";
export default defineKind({
  apiVersion: "acme.example/v1", kind: "Thing", ${lacksStatus ? "" : status}
  spec: z.object({ ${Array.from({ length: 30 }, (_, index) => `field${index}: z.string()`)} }),
  creates: [ConfigMap, "secrets", { resource: Namespace, scope: "Cluster" }], holdsData: [ConfigMap, "secrets"],
  reads: [{ resource: ConfigMap, namespace: "platform" }, { resource: Namespace, scope: "Cluster" }],
  ${render},
});`;

let errors: string[];
beforeAll(() => {
  cpSync(join(repository, "examples/platform/kinds/imports"), join(folder.path, "imports"), { recursive: true });
  const files = mistakes.map((each, index) => folder.write(`kind-${index}.ts`, moduleOf(each)));
  const compilerOptions = { incremental: false, rootDir: repository, noImplicitReturns: false };
  const include = [join(import.meta.dirname, "accepted-forms.ts")];
  folder.write(
    "tsconfig.json",
    JSON.stringify({ extends: join(repository, "tsconfig.test.json"), compilerOptions, files, include }),
  );
  folder.write("package.json", '{"type":"module"}');
  const args = [join(repository, "node_modules/typescript/bin/tsc"), "--pretty", "false"];
  errors = spawnSync(process.execPath, args, { cwd: folder.path, encoding: "utf8" })
    .stdout.trim()
    .split(/\n(?=\S)/);
}, 120_000);

test.for(mistakes)("$render gives one short error on its line", (mistake) => {
  const file = `kind-${mistakes.indexOf(mistake)}.ts`;
  const own = errors.filter((error) => error.startsWith(file));
  expect(own).toEqual([expect.stringMatching(mistake.says)]);
  expect(own[0]).toContain(`${file}(9,`);
  expect(own[0]?.length).toBeLessThan(220);
});

test("kinds that are generic, wrapped or delegated compile", () => {
  expect(errors.filter((error) => !error.startsWith("kind-"))).toEqual([]);
});

test.for(["define-kind.ts", "kind-settings.ts"])("every setting in %s has a text for the editor's hover", (file) => {
  const source = readFileSync(join(repository, "packages/kinds/src/author", file), "utf8");
  const members = [...source.matchAll(/(?<=(.*)\n) +readonly (\w+)\??:/g)];
  expect(members.length).toBeGreaterThan(4);
  expect(members.filter(([, above]) => !above?.endsWith("*/")).map(([, , name]) => name)).toEqual([]);
});
