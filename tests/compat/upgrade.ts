import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { runProgram } from "../../testbed/src/index.ts";
import { startProcess } from "../support/control-plane-process.ts";
import { ensureCheckout } from "./releases.ts";

/** Starts `slipway dev` of a release in a new folder, for the length of the current test. */
export async function startRelease(release: string) {
  let checkout = await ensureCheckout(release);
  const cwd = mkdtempSync(join(tmpdir(), "upgrade-"));
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
  symlinkSync(join(checkout, "node_modules"), join(cwd, "node_modules"));
  const command = () => join(checkout, "packages/cli/dist/bin.js");
  const start = async () => {
    const args = [command(), "dev", "--port", "0", "--data", "data", "--no-definitions"];
    const server = await startProcess(process.execPath, args, { cwd });
    onTestFinished(async () => void (await server.stop("SIGKILL")));
    return server;
  };
  let server = await start();
  const run = (program: string, ...args: string[]) =>
    runProgram(program, args, { cwd, env: { ...process.env, KUBECONFIG: server.kubeconfig } });
  const kubectl = (line: string, ...more: string[]) => run("kubectl", ...line.split(" "), ...more);
  return {
    cwd,
    kubectl,
    /** Prints the `fields` of each object in a line. */
    each: (what: string, fields: string) =>
      kubectl(`get ${what} -o`, `jsonpath={range .items[*]}${fields}{"\\n"}{end}`),
    slipway: (...args: string[]) => run(process.execPath, command(), ...args),
    /** Replaces the server and the command with those of this checkout, and keeps the data. */
    async upgrade() {
      await server.stop("SIGTERM");
      checkout = join(import.meta.dirname, "../..");
      server = await start();
    },
  };
}
