import { afterAll, expect, test } from "vitest";
import { createProgramFolder } from "../support/program-folder.ts";
import { readFixtures, unpack } from "./data-fixture.ts";

const folder = await createProgramFolder();
afterAll(() => folder[Symbol.asyncDispose]());

const args = ["main.ts", "-o", "out"];

test.concurrent.for(readFixtures())(
  "the output folder of $release keeps its bytes and is pruned",
  async ({ files }) => {
    const project = await folder.project({ "out/own.yaml": "# not generated\n" });
    unpack(files, project.path);
    const before = await project.read("out/kept.k8s.yaml");
    expect(await project.synth([...args, "--check"])).toMatchObject({ code: 0 });
    await project.write({ "main.ts": (await project.read("main.ts")).replace(', "dropped"', "") });
    expect(await project.synth(args)).toMatchObject({ code: 0 });
    expect(await project.files("out")).toEqual([".slipway-synth", "kept.k8s.yaml", "own.yaml"]);
    expect(await project.read("out/kept.k8s.yaml")).toBe(before);
    expect(await project.read("out/.slipway-synth")).toContain("\n# format 1\n");
  },
);

test.concurrent("an output folder of a newer format is refused, and stays as it is", async () => {
  const list = "# format 2\r\nold.yaml\r\n";
  const program = Buffer.from(readFixtures()[0]?.files["main.ts"] ?? "", "base64").toString();
  const project = await folder.project({ "main.ts": program, "out/.slipway-synth": list, "out/old.yaml": "a: b\n" });
  const { code, stderr } = await project.synth(args);
  expect(code).not.toBe(0);
  expect(stderr).toContain(".slipway-synth: has format 2, and this version of Slipway reads up to 1.");
  expect(await project.files("out")).toEqual([".slipway-synth", "old.yaml"]);
  expect(await project.read("out/.slipway-synth")).toBe(list);
});
