import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";

const options = { cwd: join(import.meta.dirname, "../runners"), timeout: 280_000 };
const run = (command: string, ...args: string[]) => promisify(execFile)(command, args, options);

test("the built test cluster works in node:test, and lets the process end", async () => {
  expect((await run(process.execPath, "--test", "--test-reporter=tap", "in-node.mjs")).stdout).toContain("# pass 1\n");
}, 300_000);

test("the built test cluster works in Jest with ES modules", async () => {
  await run("npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund", "--prefer-offline");
  const { stdout } = await run(
    process.execPath,
    "--experimental-vm-modules",
    "node_modules/jest/bin/jest.js",
    "--json",
  );
  expect(JSON.parse(stdout)).toMatchObject({ numPassedTests: 1, success: true });
}, 600_000);
