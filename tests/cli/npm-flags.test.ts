import { execFile } from "node:child_process";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { main } from "@slipway/cli";
import { test } from "vitest";
import { streams } from "../support/dev-run.ts";

const scripts = {
  slipway: "slipway",
  deploy: "slipway apply --set shop",
  staged: "slipway apply --context=$npm_config_context",
  other: "tool apply",
  prepack: "slipway apply",
};
const probe = '#!/usr/bin/env node\nconsole.log("PROBE", JSON.stringify([process.argv.slice(2), process.env]));\n';

/** Runs the real npm, then `slipway` with the arguments and environment that npm handed on. There is no cluster. */
async function throughNpm(line: string, npmrc = "") {
  const folder = await mkdtemp(join(tmpdir(), "slipway-npm-flags-"));
  try {
    await mkdir(join(folder, "node_modules/.bin"), { recursive: true });
    for (const name of ["slipway", "tool"])
      await writeFile(join(folder, "node_modules/.bin", name), probe, { mode: 0o755 });
    await writeFile(join(folder, "package.json"), JSON.stringify({ name: "shop", version: "1.0.0", scripts }));
    await writeFile(join(folder, ".npmrc"), `offline=true\nupdate-notifier=false\nforeground-scripts=true\n${npmrc}`);
    const [program = "", ...args] = line.split(" ");
    const options = { cwd: folder, env: { PATH: process.env.PATH, HOME: join(folder, "home") } };
    const { stdout } = await promisify(execFile)(program, args, options);
    const [argv, env] = JSON.parse(/^PROBE (.*)$/m.exec(stdout)?.[1] ?? "");
    const { host, stderr } = streams(folder);
    const code = await main([...argv, "--help"], { ...host, env });
    return { code, stderr: stderr() };
  } finally {
    await rm(folder, { recursive: true });
  }
}

test.concurrent.for([
  ["npm run slipway apply main.ts --dry-run --context=staging", "--context, --dry-run", "npm run slipway -- apply"],
  [
    "npm run slipway apply -n shop --no-prune -l a=b",
    "--namespace, --selector, --no-prune",
    "npm run slipway -- apply",
  ],
  ["npm run slipway delete main.ts --dry-run", "--dry-run", "npm run slipway -- delete"],
  ["npm run deploy --set=other", "--set", "npm run deploy -- --set"],
  ["npm exec slipway definitions lint --strict", "--strict", "npm exec -- slipway definitions lint --strict"],
])("%s is refused", async ([line = "", flags, remedy = ""], { expect }) => {
  const { code, stderr } = await throughNpm(line, "context=production");
  expect(stderr).toContain(`npm took ${flags} for itself`);
  expect(stderr).toContain(remedy);
  expect(code).toBe(2);
});

test.concurrent.for([
  ["npm run slipway -- apply --dry-run", 'yes = false ; mine\nforce\ncontext="a b"\ntimeout=60000'],
  ["npx --yes slipway apply --dry-run --context=staging"],
  ["npm run staged --context=staging"],
  ["npm run other --dry-run"],
  ["npm pack --dry-run"],
])("%s runs", async ([line = "", npmrc], { expect }) => {
  expect(await throughNpm(line, npmrc)).toEqual({ code: 0, stderr: "" });
});
