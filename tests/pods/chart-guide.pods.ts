import { chmodSync } from "node:fs";
import { delimiter, dirname, resolve } from "node:path";
import { expect, test } from "vitest";
import { ensurePrograms, images } from "../../testbed/src/index.ts";
import { blocksOf, isPrinted, readGuide, runBlock } from "../support/guide-blocks.ts";
import { kindFolder } from "../support/kind-folder.ts";
import { namedContext, openCluster } from "./cluster.ts";

const folder = kindFolder();
const bin = resolve(import.meta.dirname, "../../packages/cli/dist/bin.js");
const guide = readGuide("upgrade-a-chart.md")
  .replace("nginxinc/nginx-unprivileged", images.web.replace(/:.*/, ""))
  .replace('"1.28"', '"1"')
  .replace('"1.29"', '"2"');

// The guide works in the namespace default, which it could not leave clean in somebody's own cluster.
test.skipIf(namedContext)(
  "the guide adopts a release with its pod, upgrades its chart in waves, and undoes that",
  async () => {
    const { helm, kubectl } = await ensurePrograms(["helm", "kubectl"]);
    await using cluster = await openCluster();
    const slipway = folder.write("bin/slipway", `#!/bin/sh\nexec '${process.execPath}' '${bin}' "$@"\n`);
    chmodSync(slipway, 0o755);
    const path = [...[slipway, helm, kubectl].map(dirname), process.env.PATH].join(delimiter);
    const run = async (text: string) => {
      const { isRefused, output } = await runBlock(
        `export KUBECONFIG='${cluster.kubeconfig}'\n${text}`,
        folder.path,
        path,
      );
      expect(isRefused, text + output).toBe(false);
      return output;
    };
    const blocks = blocksOf(guide);
    /** Returns the output of the block that has the command. */
    const followUntil = async (command: string) => {
      let output = "";
      for (const { text, printed } of blocks.splice(0, blocks.findIndex((each) => each.text.includes(command)) + 1)) {
        output = await run(text);
        if (printed !== undefined && !isPrinted(printed, output)) expect(output).toBe(printed);
      }
      return output;
    };
    const pods = () => run("kubectl get pods -l app=shop -o jsonpath='{.items[*].metadata.uid} {..restartCount}'");
    const password = () => run("kubectl get secret shop -o jsonpath='{.data.password}'");
    const expectAnswers = (version: string) => {
      const ask = () =>
        run("for name in shop blog wiki; do kubectl exec deploy/$name -- wget -qO- 127.0.0.1:8080; done");
      return expect
        .poll(async () => (await ask()).match(/v\d/g), { timeout: 120_000 })
        .toEqual([version, version, version]);
    };

    await run(`slipway install --kinds --image ${images.slipway} --yes`);
    await run("slipway import"); // the guide begins in a new project, which has these classes
    await followUntil("helm install");
    const before = [await pods(), await password()];
    await followUntil("kubectl wait");
    expect([await pods(), await password()]).toEqual(before);
    expect(await run("helm list --short")).not.toContain("shop");

    expect(await followUntil("slipway plan")).toContain(images.nextWeb);
    await followUntil("slipway apply");
    const columns = '{.spec.containers[0].image} {.metadata.creationTimestamp} {..running.startedAt}{"\\n"}';
    const rows = (await run(`kubectl get pods -o jsonpath='{range .items[*]}${columns}{end}'`)).split("\n");
    const times = (column: number) =>
      rows.filter((row) => row.startsWith(images.nextWeb)).map((row) => Date.parse(row.split(" ")[column] ?? ""));
    // The last wave's pod is created only once that of the first wave runs.
    expect(Math.max(...times(1))).toBeGreaterThanOrEqual(Math.min(...times(2)));
    await expectAnswers("v2");

    await followUntil("kinds undo");
    await expectAnswers("v1");
    expect([blocks, await password()]).toEqual([[], before[1]]);
  },
);
