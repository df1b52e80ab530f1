import { dirname } from "node:path";
import { main } from "@slipway/cli";
import { type KindEvent, KindReloader } from "@slipway/dev";
import { readConfig, readInput } from "@slipway/inputs";
import { memberAt } from "@slipway/objects";
import { expect, test } from "vitest";
import { inputHostOf } from "../../../packages/cli/src/input-host.ts";
import { startTestCluster } from "../../../packages/cli/src/testing.ts";
import { streams } from "../../support/dev-run.ts";
import { kindFolder } from "../../support/kind-folder.ts";
import { refs } from "../support/operator-cluster.ts";

// A command builds every module of its working folder to look for a kind's name, so no other test may write there.
const folder = kindFolder();
const module = folder.kind("kinds/thing.ts", 'config: { type: "object", properties: { domain: { type: "string" } } },');
const patience = { timeout: 30_000 };

// Only the built command can write objects, so a mistyped key shows that the config has reached the kinds.
test.for([
  ["--env staging", 1, "domian"],
  ["kinds --env staging", 1, "domian"],
  ["--env stagign", 2, "Did you mean staging?"],
  ["--env staging --config other.yaml", 2, "contradicts --env staging"],
  ["--env both", 2, "synth takes one"],
] as const)("synth %s", async ([line, code, text]) => {
  const staging = { context: "a", set: "a", input: "kinds", config: "staging.yaml" };
  const both = { context: "b", set: "b", input: ["kinds", "more"] };
  folder.write("package.json", JSON.stringify({ type: "module", slipway: { environments: { staging, both } } }));
  folder.write("staging.yaml", "domian: staging.example");
  const { host, stdout, stderr } = streams(folder.path);
  expect(await main(["synth", "--stdout", ...line.split(" ")], host), stderr()).toBe(code);
  expect(stdout() + stderr()).toContain(text);
});

test.for(["synth", "dev"])("%s blames a mistyped path, and not the config", async (command) => {
  const { host, stderr } = streams(folder.path);
  expect(await main([command, "kidns", "--config", "staging.yaml"], host)).toBe(2);
  expect(stderr()).toContain("kidns: no such kind module or folder");
});

test("so do the commands that read an input", async () => {
  const reading = readInput(["kidns"], inputHostOf(streams(folder.path).host), { config: "staging.yaml" });
  await expect(reading).rejects.toThrow("kidns: no such kind module or folder");
});

test("a config with only comments sets nothing, and an empty file is refused", async () => {
  const read = (text: string) => readConfig(folder.write("blank.yaml", text), { cwd: folder.path });
  expect(await read("# domain: example.com\n")).toEqual({});
  expect(await read("# staging\ndomain: a\n")).toEqual({ domain: "a" });
  await expect(read("")).rejects.toThrow("no document");
});

test("dev keeps the running config while a saved one has a key that no kind declares", async () => {
  await using cluster = await startTestCluster({ definitions: [module] });
  const { client } = cluster;
  const save = (text: string) => folder.write("config/dev.yaml", text);
  const events: KindEvent[] = [];
  await using reloader = new KindReloader({
    path: dirname(module),
    configFile: save("domain: first"),
    client,
    onEvent: (event) => events.push(event),
    onError: (error) => expect.soft(error).toBeUndefined(),
  });
  await reloader.started;
  const before = await client.get(refs.definition);
  save("domian: second");
  await expect.poll(() => JSON.stringify(events), patience).toContain("domian");
  save("domain: third");
  const after = await cluster.reach(refs.definition, (each) => memberAt(each, "spec", "config", "domain") === "third");
  expect(after.metadata.generation).toBe(Number(before?.metadata.generation) + 1);
});
