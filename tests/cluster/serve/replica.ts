import { spawn } from "node:child_process";
import { once } from "node:events";
import { resolve } from "node:path";

export const slipwayBin: string = resolve(import.meta.dirname, "../../../packages/cli/dist/bin.js");

/** The built `slipway serve` in a process of its own, on loopback. */
export interface Replica {
  readonly port: number;
  readonly url: string;
  /** Resolves to the exit code; `null` after SIGKILL. */
  readonly exited: Promise<number | null>;
  log(): string;
  /** The size of the heap and of buffers after a garbage collection. */
  memoryMb(): Promise<number>;
  stop(signal: "SIGTERM" | "SIGKILL"): Promise<number | null>;
}

/** Reports memory on request, and ends the process when the test runner is gone. */
const probe = `data:text/javascript,
  process.on("message", () => { gc(); gc(); process.send(process.memoryUsage()); });
  process.on("disconnect", () => process.exit(1));
  process.channel.unref();`;

export async function startReplica(kubeconfig: string, args: readonly string[] = []): Promise<Replica> {
  const address = ["--bind-address=127.0.0.1", "--secure-port=0"];
  const child = spawn(process.execPath, ["--expose-gc", "--import", probe, slipwayBin, "serve", ...args, ...address], {
    env: { KUBECONFIG: kubeconfig },
    stdio: ["ignore", "pipe", "pipe", "ipc"],
  });
  let log = "";
  child.stderr?.on("data", (text) => (log += text));
  const exited = once(child, "close").then(([code]) => code);
  const url = await new Promise<string>((ready, reject) => {
    child.stdout?.on("data", (text) => ready(/https:\S+/.exec(text)?.[0] ?? ""));
    void exited.then((code) => reject(new Error(`slipway serve exited with ${code}:\n${log}`)));
  });
  return {
    url,
    port: Number(new URL(url).port),
    exited,
    log: () => log,
    async memoryMb() {
      child.send("memory");
      const [{ heapUsed, external }] = await once(child, "message");
      return (heapUsed + external) / 1e6;
    },
    stop(signal) {
      child.kill(signal);
      return exited;
    },
  };
}
