import { spawn } from "node:child_process";
import { once } from "node:events";
import { rmdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { cgroupsOf, createCgroup, readHierarchies } from "../../testbed/src/node/cgroups.ts";
import { stateOf } from "../kinds/support/platform.ts";
import { real, usePlatform } from "../kinds/support/sites.ts";

const platform = usePlatform(real);
const bin = join(import.meta.dirname, "../../packages/cli/dist/bin.js");
const count = 60;

test("with its requested CPU as a hard limit, a starting controller keeps the Lease and converges", {
  timeout: 1_200_000,
}, async ({ skip }) => {
  const hierarchies = process.platform === "linux" && process.getuid?.() === 0 ? await readHierarchies() : [];
  const [cgroup = ""] = cgroupsOf(
    hierarchies.filter(({ controllers }) => controllers.includes("cpu")),
    process.pid,
  );
  skip(cgroup === "", "it needs root and cgroup v1");
  const kinds = [await platform().publish(), await platform().publish(), await platform().publish()];
  await platform().controller[Symbol.asyncDispose]();
  for (let index = 0; index < count; index++) await kinds[index % kinds.length]?.order({}, `shop-${index}`);

  // This is what a kubelet makes of a limit of 100m.
  await createCgroup(cgroup);
  await writeFile(join(cgroup, "cpu.cfs_quota_us"), "10000");
  const command = [process.execPath, bin, "controller", "--port=0", `--kubeconfig=${platform().site.kubeconfig}`];
  const child = spawn("sh", ["-c", 'echo $$ >"$0/cgroup.procs" && exec "$@" 2>&1', cgroup, ...command]);
  const closed = once(child, "close");
  onTestFinished(async () => {
    child.kill("SIGKILL");
    await closed;
    await rmdir(cgroup);
  });
  let log = "";
  child.stdout.on("data", (chunk) => {
    log += chunk;
  });
  const look = async () => {
    const instances = await Promise.all(kinds.map((each) => each.list(each.kind)));
    const ready = instances.flat().filter((each) => stateOf(each) === "True Ready").length;
    return ready === count || child.exitCode !== null || log.includes("could not be renewed");
  };
  await expect.poll(look, { timeout: 900_000, interval: 3_000 }).toBe(true);
  expect(log).not.toContain("could not be renewed");
  expect(child.exitCode, log).toBeNull();
});
