import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { replaceSpecifiers } from "../../scripts/replace-specifiers.mjs";
import { repository } from "./planted.ts";

/** Packages and entries that only Slipway's own packages import. A name covers the entries below it. */
const internal = [
  "apiserver/compat",
  "apiserver/generic",
  "apiserver/host",
  "apiserver/read-objects",
  "applications/explain",
  "applications/lint",
  "applications/platform-values",
  "applications/serve",
  "applications/server-config",
  "applications/waiting-hook",
  "cel",
  "cli/testing",
  "controller",
  "core/internal",
  "core/output-path",
  "core/synth-host",
  "dashboard",
  "deploy/internal",
  "deploy/download",
  "deploy/invocation",
  "deploy/is-plan-text",
  "deploy/order",
  "deploy/engine",
  "deploy/rollback",
  "deploy/saved-plan",
  "deploy/set",
  "dev",
  "inputs",
  "install",
  "kinds/build",
  "kinds/controller",
  "kinds/definitions",
  "kinds/operations",
  "kinds/probes",
  "kinds/publish",
  "kinds/renames",
  "kinds/release",
  "kinds/sandbox",
  "kinds/tenants",
  "objects/compose",
  "objects/diagnostics",
  "objects/facts",
  "kinds/helm",
  "objects/internal",
  "objects/node",
  "objects/go",
  "objects/secrets",
  "objects/yaml-reader",
];

/** Names of `slipway` that differ from those of the entries behind them. */
const aliases: Readonly<Record<string, string>> = { controller: "controller/public", testing: "cli/testing" };

const read = (...path: string[]) => JSON.parse(readFileSync(join(repository, ...path, "package.json"), "utf8"));
const root = read();
/** The drop-in is a package of its own, since it is installed under the name cdk8s. */
const packages = readdirSync(join(repository, "packages"))
  .filter((name) => name !== "cdk8s")
  .map((name) => ({ name, manifest: read("packages", name) }));

const entries = new Map(
  packages.flatMap(({ name, manifest }) =>
    Object.entries<Record<string, string>>(manifest.exports)
      .filter(([subpath]) => subpath !== "./package.json")
      .map(([subpath, targets]) => {
        const fromRoot = Object.entries(targets).map(([key, path]) => [key, `./packages/${name}${path.slice(1)}`]);
        return [`${name}${subpath.slice(1)}`, Object.fromEntries(fromRoot)];
      }),
  ),
);

test("slipway exports every public entry", () => {
  const isPublic = (name: string) => !internal.some((each) => name === each || name.startsWith(`${each}/`));
  const names = [...[...entries.keys()].filter(isPublic), ...Object.keys(aliases)];
  const wanted = Object.fromEntries(names.map((name) => [`./${name}`, entries.get(aliases[name] ?? name)]));
  const remedy = 'Make "exports" in the root package.json as expected, or list the entry as internal in this file';
  expect(root.exports, remedy).toEqual({ ...wanted, "./package.json": "./package.json" });
});

test.for(["dependencies", "optionalDependencies", "peerDependencies"])(
  "slipway has the %s of its packages",
  (field) => {
    const wanted = packages
      .flatMap(({ manifest }) => Object.entries(manifest[field] ?? {}))
      .filter(([name]) => !name.startsWith("@slipway/"));
    const remedy = `Make "${field}" in the root package.json as expected, then run npm install`;
    expect(root[field] ?? {}, remedy).toEqual(Object.fromEntries(wanted));
    for (const [name, version] of wanted)
      expect(version, `All packages need one version of ${name}`).toBe(root[field][name]);
  },
);

test("slipway ships the data folders of its packages", () => {
  const wanted = packages.flatMap(({ name, manifest }) =>
    (manifest.files as string[])
      .filter((file) => !/^(?:!|(?:dist|src|src\/server|NOTICE)$)/.test(file))
      .map((file) => `packages/${name}/${file}`),
  );
  const missing = wanted.filter((path) => !root.files.includes(path));
  expect(missing, 'Add these to "files" in the root package.json').toEqual([]);
});

test("slipway has the version of its packages, and they are all built", () => {
  const { references } = JSON.parse(readFileSync(join(repository, "tsconfig.json"), "utf8"));
  for (const { name, manifest } of packages) {
    expect(root.version, 'Set "version" in the root package.json').toBe(manifest.version);
    expect(references, 'Add it to "references" in tsconfig.json').toContainEqual({ path: `packages/${name}` });
  }
  expect(existsSync(join(repository, "node_modules/slipway/package.json")), "Run npm install").toBe(true);
});

test("packing replaces the names that are loaded, and no other text", () => {
  const lines = (name: string) => [
    `import { a } from "${name}"; // é "@slipway/a"`,
    `export { b } from "${name}";`,
    `export * from "${name}";`,
    `type C = typeof import("${name}");`,
    `await import("${name}"), require.resolve("${name}"), loadNow("${name}"), createRequire(url)("${name}");`,
    'write("@slipway/a", `import { a } from "@slipway/a";`, require("yaml"));',
  ];
  const replaced = replaceSpecifiers("a.ts", lines("@slipway/a").join("\n"), () => "../a.js");
  expect(replaced.split("\n")).toEqual(lines("../a.js"));
});
