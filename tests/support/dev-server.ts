import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { Readable } from "node:stream";
import { ensurePrograms, kubectlRunner, type RealCluster, runProgram } from "../../testbed/src/index.ts";
import { type ControlPlaneProcess, startProcess } from "./control-plane-process.ts";

export interface DevServer extends ControlPlaneProcess, Pick<RealCluster, "run">, AsyncDisposable {
  readonly data: string;
  /** What the server has logged, without its welcome message. */
  errors(): string;
}

const lastOfWelcome = /^ {2}(?:Workloads are simulated|No controller runs here): .*\n/m;

let built: Promise<unknown> | undefined;

/** Runs what `npm start` runs, on a free port and with a temporary data folder. */
export async function startDevServer(...args: readonly string[]): Promise<DevServer> {
  const runtime = await mkdtemp(join(tmpdir(), "slipway-dev-"));
  const data = join(runtime, "data");
  const cwd = resolve(import.meta.dirname, "../..");
  // Two processes must not build at the same time.
  built ??= runProgram(process.execPath, ["scripts/start.mjs", "--help"], { cwd });
  await built;
  const server = await startProcess(process.execPath, ["scripts/start.mjs", "--port=0", `--data=${data}`, ...args], {
    cwd,
  });
  // The welcome message ends once the example kinds are served.
  const stdout = server.child.stdout as Readable;
  while (!lastOfWelcome.test(server.output())) await once(stdout, "data", { signal: AbortSignal.timeout(120_000) });
  const welcome = server.output().length;
  return {
    ...server,
    data,
    errors: () => server.output().slice(welcome),
    run: async (...call) => kubectlRunner((await ensurePrograms(["kubectl"])).kubectl, { ...server, runtime })(...call),
    async [Symbol.asyncDispose]() {
      await server.stop("SIGTERM");
      await rm(runtime, { recursive: true, force: true });
    },
  };
}
