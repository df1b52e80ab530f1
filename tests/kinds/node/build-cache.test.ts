import { buildKind } from "@slipway/kinds/build";
import { logTrials } from "@slipway/kinds/publish";
import { expect, onTestFinished, test, vi } from "vitest";
import { SandboxThread } from "../../../packages/kinds/src/node/sandbox/thread.ts";
import { kindFolder } from "../../support/kind-folder.ts";

const folder = kindFolder();

test("a second build gives the same objects, warnings and errors without running the module, until a file changes", async () => {
  vi.stubEnv("SLIPWAY_CACHE_HOME", `${folder.path}/cache`);
  const runs = vi.spyOn(SandboxThread.prototype, "run");
  onTestFinished(() => {
    runs.mockRestore();
    vi.unstubAllEnvs();
  });
  folder.write("note.txt", "one");
  const module = folder.kind(
    "thing.ts",
    `config: { type: "object", properties: { size: { type: "integer" } } }, rollout: { minReadySeconds: 1 },
    render: (_, { config }) => console.log("warning: " + note + config.size)`,
    'import note from "./note.txt";',
  );
  const build = async (size: number | string) => {
    const [built, warnings] = [await buildKind(module, { config: { size } }), [] as string[]];
    await logTrials([{ kind: built.definition.spec, isWhole: true }], (line) => warnings.push(line));
    return { text: JSON.stringify(built), warnings };
  };
  const cold = await build(1);
  expect(cold.warnings).toEqual(["warning: one1"]);
  expect(runs).toHaveBeenCalled();
  runs.mockClear();
  expect(await build(1)).toEqual(cold);
  await expect(build("large")).rejects.toThrow(/thing.ts:\d+: config.size/);
  expect(runs).not.toHaveBeenCalled();
  expect((await build(2)).warnings).toEqual(["warning: one2"]);
  folder.write("note.txt", "two");
  expect((await build(1)).warnings).toEqual(["warning: two1"]);
});
