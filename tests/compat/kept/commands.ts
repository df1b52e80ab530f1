/** Compares the commands and flags of a release with those of a later checkout, by their help. */
import { tmpdir } from "node:os";
import { expect } from "vitest";
import { runProgram } from "../../../testbed/src/index.ts";
import { commandOf } from "../releases.ts";

interface Flag {
  readonly takesValue: boolean;
  readonly choices: readonly string[] | undefined;
  readonly fallback: string | undefined;
}

async function readHelp(checkout: string, command: readonly string[]) {
  const help = await runProgram(process.execPath, [commandOf(checkout), ...command, "--help"], { cwd: tmpdir() });
  const rowsUnder = (title: string): string[] =>
    [...help.matchAll(new RegExp(`^${title}:\n((?: .*\n)+)`, "gim"))].flatMap(([, body = ""]) =>
      body.trim().split(/\n {2}(?=\S)/),
    );
  const options = rowsUnder("(?!Commands|Arguments|Examples?)\\w[^\\n:]*").filter((row) => row.startsWith("-"));
  return {
    flags: new Map(options.flatMap(readFlag)),
    commands: rowsUnder("(?:\\w+ )?Commands").map((row) => row.split(/[ |]/)[0] ?? ""),
    requiredArguments: help.split("\n")[0]?.match(/</g)?.length ?? 0,
  };
}

function readFlag(row: string): [name: string, flag: Flag][] {
  const [term = ""] = row.split(/\s{2,}/);
  const text = row.replace(/\s+/g, " ");
  const flag = {
    takesValue: term.includes("<"),
    choices: /choices: ((?:"[^"]*"(?:, )?)+)/.exec(text)?.[1]?.match(/"[^"]*"/g) ?? undefined,
    fallback: /default: ("[^"]*"|[\d.]+)\)/.exec(text)?.[1],
  };
  return (term.match(/(?<=^| )--?[\w-]+/g) ?? []).map((name) => [name, flag]);
}

/** Resolves to the flags that it has compared, each after its command. */
export async function expectCommandsKept(release: string, checkout: string, command: string[] = []): Promise<string[]> {
  const [before, after] = [await readHelp(release, command), await readHelp(checkout, command)];
  const id = ["slipway", ...command].join(" ");
  expect.soft(after.requiredArguments, `the arguments of ${id}`).toBeLessThanOrEqual(before.requiredArguments);
  for (const [name, { takesValue, choices = [], fallback }] of before.flags) {
    const flag = after.flags.get(name);
    expect.soft(flag, `${id} ${name}`).toMatchObject({ takesValue, ...(fallback && { fallback }) });
    expect.soft(flag?.choices ?? choices, `${id} ${name}`).toEqual(expect.arrayContaining([...choices]));
  }
  const compared = [...before.flags.keys()].map((name) => `${id} ${name}`);
  for (const name of before.commands.filter((each) => each !== "help")) {
    expect(after.commands, id).toContain(name);
    compared.push(...(await expectCommandsKept(release, checkout, [...command, name])));
  }
  return compared;
}
