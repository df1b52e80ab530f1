import { execFileSync } from "node:child_process";
import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { main } from "@slipway/cli";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { streams } from "../support/dev-run.ts";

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
    "imports",
    "main.test.mjs",
    "main.ts",
    "package.json",
    "tsconfig.json",
  ]);
  expect(await readFile(join(folder, "main.ts"), "utf8")).toBe("mine");
});

test.for([
  [undefined, "node --test"],
  [{ test: 'echo "Error: no test specified" && exit 1', build: "tsc" }, "node --test"],
  [{ test: "jest" }, "jest"],
] as const)("init with the scripts %j tests with %s", async ([scripts, test]) => {
  const path = join(folder, "package.json");
  await writeFile(path, JSON.stringify({ name: "mine", scripts }));
  expect((await run("init")).includes("added a test script")).toBe(test !== "jest");
  expect(JSON.parse(await readFile(path, "utf8"))).toEqual({ name: "mine", scripts: { ...scripts, test } });
  expect(await readFile(join(folder, "main.test.mjs"), "utf8")).not.toContain("npx");
});

describe("completion", () => {
  test.for([
    [["sy"], "synth"],
    [["synth", "--sche"], "--schemas"],
    [["dev", "--da"], "--data"],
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
