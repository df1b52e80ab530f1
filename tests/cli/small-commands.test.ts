import { execFileSync } from "node:child_process";
import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { main } from "@slipway/cli";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { streams } from "../support/dev-run.ts";

const repository = resolve(import.meta.dirname, "../..");
const readJson = async (path: string) => JSON.parse(await readFile(path, "utf8"));

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "slipway-commands-"));
});
afterEach(() => rm(folder, { recursive: true, force: true }));

async function run(...args: readonly string[]): Promise<string> {
  const { host, stdout } = streams(folder);
  expect(await main(args, host)).toBe(0);
  return stdout();
}

test("--version says what version says", async () => {
  expect(await run("--version")).toBe(await run("version"));
});

test("init writes a project and keeps what is there", async () => {
  await writeFile(join(folder, "main.ts"), "mine");
  expect(await run("init")).toContain("main.ts exists and is kept\n");
  expect((await readdir(folder)).sort()).toEqual([
    ".gitattributes",
    ".gitignore",
    "README.md",
    "imports",
    "main.test.mjs",
    "main.ts",
    "package.json",
    "tsconfig.json",
  ]);
  expect(await readFile(join(folder, "main.ts"), "utf8")).toBe("mine");
  expect(await readFile(join(folder, ".gitattributes"), "utf8")).toContain("\n* text=auto eol=lf\n");
});

test.for([
  [undefined, "node --test"],
  [{ test: 'echo "Error: no test specified" && exit 1', build: "tsc" }, "node --test"],
  [{ test: "jest" }, "jest"],
] as const)("init with the scripts %j tests with %s", async ([scripts, test]) => {
  const path = join(folder, "package.json");
  await writeFile(path, JSON.stringify({ name: "mine", scripts }));
  expect((await run("init")).includes("the test script")).toBe(test !== "jest");
  expect(JSON.parse(await readFile(path, "utf8"))).toMatchObject({ name: "mine", scripts: { ...scripts, test } });
  expect(await readFile(join(folder, "main.test.mjs"), "utf8")).not.toContain("npx");
});

test("init adds this Slipway by its source, and the tools at the versions that it is tested with", async () => {
  expect(await run("init")).not.toContain("npx");
  const { devDependencies: tools } = await readJson(join(repository, "package.json"));
  expect(await readJson(join(folder, "package.json"))).toMatchObject({
    dependencies: { slipway: `file:${repository}`, constructs: expect.stringMatching(/^10\./) },
    devDependencies: { typescript: tools.typescript, "@types/node": tools["@types/node"] },
  });
  expect(await readFile(join(folder, ".gitignore"), "utf8")).toContain(".slipway/\n");
  expect(await run("init")).toContain("package.json exists and is kept\n");
});

test.for([
  [[], true],
  [["--kind"], false],
  [["--platform"], false],
] as const)("init %j keeps dist out of Git: %s", async ([flags, ignores]) => {
  await run("init", ...flags);
  expect((await readFile(join(folder, ".gitignore"), "utf8")).includes("dist/")).toBe(ignores);
});

test("kinds argocd-health prints a check for definitions and for each kind", async () => {
  const modules = ["app.ts", "team.ts"].map((name) => join(repository, "tests/kinds/modules", name));
  expect(
    (await run("kinds", "argocd-health", ...modules)).match(/(?<=^ {2}resource.customizations.health.)[^:]+/gm),
  ).toEqual(["kinds.slipway_KindDefinition", "test.example_App", "test.example_Team"]);
  const { host, stderr } = streams(folder);
  expect(await main(["kinds", "argocd-health", "."], host)).toBe(2);
  expect(stderr()).toContain("no kind is found there");
});

test("init keeps to the separate packages in a project that has them", async () => {
  const dependencies = { "@slipway/cli": "file:cli.tgz", "@slipway/core": "file:core.tgz", constructs: "10.3.0" };
  await writeFile(join(folder, "package.json"), JSON.stringify({ dependencies }));
  await run("init");
  expect((await readJson(join(folder, "package.json"))).dependencies).toEqual(dependencies);
  for (const file of ["main.ts", "imports/apps-v1.ts"])
    expect(await readFile(join(folder, file), "utf8")).toContain('from "@slipway/core"');
});

test("init --platform keeps a repository's README, and uses the project's names for the libraries", async () => {
  await writeFile(join(folder, "README.md"), "# Mine\n");
  await writeFile(join(folder, "package.json"), '{ "dependencies": { "@slipway/cli": "0", "@slipway/core": "0" } }');
  expect(await run("init", "--platform")).toContain("PLATFORM.md leads");
  expect(await readFile(join(folder, "README.md"), "utf8")).toBe("# Mine\n");
  expect(await readFile(join(folder, "PLATFORM.md"), "utf8")).toContain("# A starter platform");
  expect(await readFile(join(folder, "kinds/site.ts"), "utf8")).toContain('from "@slipway/kinds"');
});

describe("init --current-context", () => {
  async function init(context: string, template: string) {
    const KUBECONFIG = join(folder, "kubeconfig");
    await writeFile(KUBECONFIG, JSON.stringify({ apiVersion: "v1", kind: "Config", "current-context": context }));
    const { host, stdout, stderr } = streams(folder);
    const code = await main(["init", template, "--current-context"], { ...host, env: { KUBECONFIG } });
    return `${code} ${stdout()}${stderr()}`;
  }

  test("sets the context of staging, and never changes it", async () => {
    expect(await init("lab", "--platform")).toMatch(/^0 .*staging uses the context lab\./s);
    expect(await init("other", "--platform")).toMatch(/^0 .*--current-context is ignored/s);
    const { staging, production } = (await readJson(join(folder, "package.json"))).slipway.environments;
    expect([staging.context, production.context]).toEqual(["lab", "production"]);
    expect([staging.namespace, production.namespace]).toEqual(["default", "default"]);
  });

  test.for([
    ["", "--platform", /^2 .*the kubeconfig has none/],
    ["production", "--platform", /^2 .*production cannot also be staging/],
    ["lab", "--kind", /^2 .*Add --platform/],
  ] as const)("writes nothing for the context %j with %s", async ([context, template, result]) => {
    expect(await init(context, template)).toMatch(result);
    expect(await readdir(folder)).toEqual(["kubeconfig"]);
  });
});

test("init writes nothing beside a package.json that it cannot read", async () => {
  await writeFile(join(folder, "package.json"), "{ name: mine }");
  const { host, stderr } = streams(folder);
  expect(await main(["init"], host)).not.toBe(0);
  expect(stderr()).toContain("package.json is not a JSON object");
  expect(await readdir(folder)).toEqual(["package.json"]);
});

describe("completion", () => {
  test.for([
    [["sy"], "synth"],
    [["synth", "--sche"], "--schemas"],
    [["dev", "--dat"], "--data"],
  ] as const)("in bash: %j", async ([words, completed]) => {
    const script = await run("completion", "bash");
    const typed = `COMP_WORDS=(slipway ${words.join(" ")}); COMP_CWORD=${words.length}; _slipway`;
    const printed = execFileSync("bash", ["-c", `${script}\n${typed}\necho "\${COMPREPLY[@]}"`], { encoding: "utf8" });
    expect(printed).toBe(`${completed}\n`);
  });

  test("for fish and zsh", async () => {
    expect(await run("completion", "fish")).toContain(
      "complete -c slipway -n '__fish_seen_subcommand_from synth' -l schemas",
    );
    expect(await run("completion", "zsh")).toMatch(/^autoload -U \+X bashcompinit/);
  });
});
