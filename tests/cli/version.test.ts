import { readFileSync } from "node:fs";
import { join } from "node:path";
import { systemHost } from "@slipway/apiserver";
import { main } from "@slipway/cli";
import { kubernetesRelease } from "@slipway/objects";
import { globSync } from "tinyglobby";
import { expect, test } from "vitest";
import { slipwayVersion, versionInfo } from "../../packages/cli/src/version.ts";

test("slipway version is that of its package", async () => {
  const manifest = new URL("../../packages/cli/package.json", import.meta.url);
  const { version } = JSON.parse(readFileSync(manifest, "utf8"));
  let output = "";
  const stream = {
    write: (text: string) => {
      output += text;
    },
  };
  const host = {
    cwd: "/",
    env: {},
    interrupted: new AbortController().signal,
    stdout: stream,
    stderr: stream,
    server: systemHost(() => {}),
  };
  expect(await main(["version"], host)).toBe(0);
  expect(output).toBe(`slipway ${version}\n`);
});

test("the server reports the Kubernetes version that the checks judge by", () => {
  const { major, minor } = versionInfo();
  expect(kubernetesRelease).toBe(`Kubernetes ${major}.${minor}`);
});

test("the manual names the tarball and the image of this version", () => {
  const cwd = join(import.meta.dirname, "../..");
  const pages = globSync(["README.md", "docs/**/*.md", "packages/cli/examples/*/*.md"], { cwd, absolute: true });
  const named = pages.flatMap((page) => readFileSync(page, "utf8").match(/(?<=\bslipway[:-])\d+\.\d+\.\d+/g) ?? []);
  expect(new Set(named)).toEqual(new Set([slipwayVersion]));
});
