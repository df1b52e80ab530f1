/** A command that a run offers works as it is printed. */
import { main } from "@slipway/cli";
import { expect, test, vi } from "vitest";
import { createProgram } from "../../packages/cli/src/command.ts";
import { readUserName } from "../../packages/cli/src/kinds/user-name.ts";
import { loadCommands } from "../../packages/cli/src/main.ts";
import { commandsTaking } from "../../packages/cli/src/output/offered-commands.ts";
import { streams } from "../support/dev-run.ts";
import { configMap, kindCluster } from "./kind-cluster.ts";

const { folder, run, order } = await kindCluster();

test("each command takes the flags that an offer gives it", async () => {
  const program = createProgram(await loadCommands([]), streams(folder.path).host, async () => {});
  for (const [takes, titles] of Object.entries(commandsTaking)) {
    for (const title of titles) {
      const { options } = title
        .split(" ")
        .reduce((parent, name) => parent.commands.find((each) => each.name() === name) ?? parent, program);
      const flags = ["--kubeconfig", "--context", "--env"].filter((flag) => options.some(({ long }) => long === flag));
      expect(flags, title).toHaveLength(takes === "context" ? 2 : 3);
    }
  }
});

test("a stored command has the kind's group, and gets the run's kubeconfig except in JSON", async () => {
  const twin = (group: string, value: string) =>
    folder.kind(
      `${group}-${value}.ts`,
      `apiVersion: "${group}.example/v1", kind: "Twin", render(chart, { name }) { ${configMap("name", `"${value}"`)} }`,
    );
  for (const group of ["other", "acme"]) await run(0, "apply", twin(group, "1"), "--yes");
  await order("Twin", "shop");
  await run(0, "kinds", "pause", "twins.acme.example");
  const [, command = ""] =
    /: +slipway (kinds resume .*)$/m.exec(await run(0, "apply", twin("acme", "2"), "--yes")) ?? [];
  expect(command).toMatch(/^kinds resume Twin\.acme\.example --kubeconfig \S+$/);
  expect(await run(0, "kinds", "status", "twins.acme.example")).toContain(command);
  expect(await run(0, "kinds", "status", "twins.acme.example", "-o", "json")).toContain(
    'slipway kinds resume Twin.acme.example"',
  );
  expect(await main(command.split(" "), streams(folder.path).host)).toBe(0);
});

test("a module that is applied alone is told of --no-prune, which keeps the other kind", async () => {
  const [left = "", right = ""] = ["Left", "Right"].map((kind) => folder.kind(`${kind}.ts`, `kind: "${kind}"`));
  await run(0, "apply", left, right, "--set", "both", "--yes");
  await order("Right", "shop");
  expect(await run(1, "apply", left, "--set", "both", "--yes")).toContain("To keep the kind, pass --no-prune");
  expect(await run(0, "apply", left, "--set", "both", "--yes", "--no-prune")).toContain("0 deleted");
});

test("the user's name is read however long the login takes", async ({ onTestFinished }) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const login = new Promise((done) => setTimeout(done, 60_000));
  const client = {
    kinds: () => login,
    create: () => login.then(() => ({ status: { userInfo: { username: "jane" } } })),
  };
  const name = readUserName(client as never, streams(folder.path).host);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(await name).toBe("jane");
});
