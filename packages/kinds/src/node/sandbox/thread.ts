import { readFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { Worker } from "node:worker_threads";
import type { SandboxJob, SandboxJobMessage, SandboxJobResult, WorkerMessage } from "./job.ts";
import type { SandboxEngine } from "./machine.ts";

declare const WebAssembly: { compile(bytes: Uint8Array): Promise<object> };

/** The time limit of a job. It ends work that the engine does not count, such as a loop of huge string operations. */
const MAX_SECONDS = 30;

/** How long an idle worker is kept for reuse. A command builds a kind, tries it and previews it, each in a sandbox. */
const SPARE_MS = 3_000;

let spare: { readonly worker: Promise<Worker>; readonly timer: NodeJS.Timeout } | undefined;
/** The errors of workers, kept because one that was started ahead of its job may fail before anybody listens. */
const crashes: WeakMap<Worker, Error> = new WeakMap();
let prepared: Promise<readonly [URL, SandboxEngine]> | undefined;

/** A worker thread that runs one job at a time. It starts on demand, and keeps the process alive only while it works. */
export class SandboxThread {
  #worker: Promise<Worker> | undefined;
  /** The code of the worker's previous job. */
  #code: SandboxJob["code"] | undefined;
  /** Whether the worker has answered its last job within the limits. */
  #isReusable = false;

  /** Starts the worker ahead of its first job, which reports a failure to start. Until a job has run, only `stop` lets the process end. */
  warmUp(): void {
    this.#worker ??= takeSpare() ?? start();
    this.#worker.catch(() => {});
  }

  /** Runs a job, and calls `onLoaded` once the worker has started and has loaded the revision. */
  async run(job: SandboxJob, onLoaded?: () => void): Promise<SandboxJobResult> {
    this.#isReusable = false;
    this.#worker ??= takeSpare() ?? start();
    const worker = await this.#worker;
    return new Promise((resolve) => {
      const finish = (outcome: SandboxJobResult): void => {
        clearTimeout(timer);
        worker.off("message", hear).off("error", fail).off("exit", onExit).unref();
        this.#isReusable = !("failure" in outcome && outcome.isOverLimit);
        resolve(outcome);
      };
      const hear = (message: WorkerMessage): void => (message === "loaded" ? onLoaded?.() : finish(message));
      const end = (failure: string): void => {
        void this.stop();
        finish({ failure, isOverLimit: true });
      };
      const fail = (error: Error): void => end(`the sandbox failed: ${error.message}`);
      const onExit = (): void => end("the sandbox was stopped.");
      const timer = setTimeout(
        () => end(`the render exceeded its limit of work and was ended after ${MAX_SECONDS} seconds.`),
        MAX_SECONDS * 1000,
      );
      const crash = crashes.get(worker);
      if (crash !== undefined) return fail(crash);
      worker.on("message", hear).on("error", fail).on("exit", onExit).ref();
      const { bundle, sourceMap, config } = job.code;
      const isSame = bundle === this.#code?.bundle && sourceMap === this.#code.sourceMap;
      const message: SandboxJobMessage = {
        ...job,
        code: isSame ? { config } : job.code,
        isFirst: this.#code === undefined,
      };
      worker.postMessage(message);
      this.#code = job.code;
    });
  }

  async stop(): Promise<void> {
    const [worker, isReusable] = [this.#worker, this.#isReusable];
    [this.#worker, this.#code, this.#isReusable] = [undefined, undefined, false];
    if (worker !== undefined && isReusable && spare === undefined) {
      spare = { worker, timer: setTimeout(() => void takeSpare()?.then((each) => each.terminate()), SPARE_MS).unref() };
      return;
    }
    await worker?.then(
      (started) => started.terminate(),
      () => {},
    );
  }
}

function takeSpare(): Promise<Worker> | undefined {
  const taken = spare;
  spare = undefined;
  clearTimeout(taken?.timer);
  return taken?.worker;
}

async function start(): Promise<Worker> {
  prepared ??= Promise.all([findEntry(), compileEngine()]);
  const [entry, workerData] = await prepared;
  // The stack must hold the engine's frames until the engine's own limit stops a recursion.
  const resourceLimits = { stackSizeMb: 32, maxYoungGenerationSizeMb: 3 };
  const worker = new Worker(entry, { workerData, env: {}, execArgv: [], resourceLimits });
  return worker.on("error", (error) => crashes.set(worker, error));
}

async function compileEngine(): Promise<SandboxEngine> {
  const file = createRequire(import.meta.url).resolve("@jitl/quickjs-wasmfile-release-sync/wasm");
  return { module: await WebAssembly.compile(await readFile(file)), from: import.meta.url };
}

/**
 * The URL of the worker's code. Where Slipway runs from its sources, that is bundled first, because the thread has no
 * TypeScript loader.
 */
async function findEntry(): Promise<URL> {
  if (!import.meta.url.endsWith(".ts")) return new URL("worker.js", import.meta.url);
  const { build } = await import("rolldown");
  const input = fileURLToPath(new URL("worker.ts", import.meta.url));
  // Each thread would load a package of ours anew, and only a built checkout has them, so such an import fails everywhere.
  const { output } = await build({ input, platform: "node", external: /^@slipway\//, write: false });
  return new URL(`data:text/javascript,${encodeURIComponent(output[0].code)}`);
}
