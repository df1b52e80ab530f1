import { main } from "@slipway/cli";
import { expect, test } from "vitest";
import { streams } from "../support/dev-run.ts";

async function help(...command: string[]): Promise<string> {
  const { host, stdout } = streams(".");
  expect(await main([...command, "--help"], host)).toBe(0);
  return stdout();
}

const headingsOf = (text: string) => text.match(/^\S.*:$/gm);
const tooWide = (text: string) => text.split("\n").filter((line) => line.length > 80);

test("the first page fits a terminal, begins with kinds, and has every command in a group on one line", async () => {
  const text = await help();
  expect(tooWide(text)).toEqual([]);
  expect(headingsOf(text)).toEqual(["Start here, without a cluster:", "Options:", "Commands:"]);
  expect(text).toMatch(/^Commands:\n kinds of your own:\n( .*\n)+ {2}help .*\n$/m);
  expect(text).not.toMatch(/^ {3}/m);
});

test("the first page names every subcommand of kinds but argocd-health, for which it has no room", async () => {
  const subcommands = (await help("kinds")).match(/(?<=^ {2})(?!help)\w\S*/gm);
  expect(subcommands).toContain("approve");
  expect(/^ {2}kinds +(.*)/m.exec(await help())?.[1]?.split("|")).toEqual([
    ...(subcommands ?? []).filter((name) => name !== "argocd-health"),
    "...",
  ]);
});

test.for(["apply", "plan", "diff", "rollback"])("%s groups its flags", async (command) => {
  const text = await help(command);
  expect(tooWide(text)).toEqual([]);
  expect(headingsOf(text)?.slice(1, 6)).toEqual([
    "Input options:",
    "Destination options:",
    "Ownership options:",
    "Pruning options:",
    "Run options:",
  ]);
  expect(text).toContain("--help");
});
