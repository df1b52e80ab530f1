import { type RequestOptions, request } from "node:http";
import { join } from "node:path";
import type { ClusterFolders } from "./cluster-files.ts";
import { proxyEnvironment } from "./egress.ts";
import { TestbedError } from "./errors.ts";
import type { ProgramPaths } from "./program-cache.ts";
import type { ProgramName } from "./programs.ts";
import { ProgramExitError, type Supervisor } from "./supervisor.ts";

export interface StartOptions {
  /**
   * Give up when the cluster is not ready after this long, in milliseconds. Building programs is not counted.
   * @default 240_000
   */
  readonly timeoutMs?: number | undefined;
  /** Aborting ends what was started, and rejects. */
  readonly signal?: AbortSignal | undefined;
}

const DEFAULT_TIMEOUT_MS = 240_000;

/** One attempt to start a cluster: what has to be ready is waited for until then, and no longer than the programs run. */
export class Start {
  readonly paths: ProgramPaths<ProgramName>;
  readonly folders: ClusterFolders;
  readonly supervisor: Supervisor;
  readonly options: StartOptions;
  readonly #timeoutMs: number;
  readonly #deadline: AbortSignal;

  constructor(
    paths: ProgramPaths<ProgramName>,
    folders: ClusterFolders,
    supervisor: Supervisor,
    options: StartOptions,
  ) {
    this.paths = paths;
    this.folders = folders;
    this.supervisor = supervisor;
    this.options = options;
    this.#timeoutMs = options.timeoutMs ?? DEFAULT_TIMEOUT_MS;
    this.#deadline = AbortSignal.timeout(this.#timeoutMs);
  }

  async program(name: ProgramName, args: readonly string[], env?: Readonly<Record<string, string>>): Promise<void> {
    await this.supervisor.start({ name, command: this.paths[name], args, env: { ...env, ...proxyEnvironment(name) } });
  }

  /** Waits for a program to be ready; the work ends with the signal it gets. */
  async ready(name: string, work: (signal: AbortSignal) => Promise<void>): Promise<void> {
    const { signal } = this.options;
    try {
      await this.supervisor.race(work(AbortSignal.any([this.#deadline, ...(signal === undefined ? [] : [signal])])));
    } catch (cause) {
      signal?.throwIfAborted(); // whatever the work makes of it
      if (!this.#deadline.aborted || cause instanceof ProgramExitError) throw cause;
      const log = join(this.folders.logs, `${name}.log`);
      throw new TestbedError(
        `${name} is not ready after ${this.#timeoutMs / 1000} s. The end of ${log}:\n${await this.supervisor.tail(name)}`,
        { cause },
      );
    }
  }
}

export function isSocketHealthy(socketPath: string): Promise<boolean> {
  return answersOk({ socketPath, path: "/health" });
}

export function isHealthy(port: number, path = "/readyz"): Promise<boolean> {
  return answersOk({ host: "127.0.0.1", port, path });
}

function answersOk(address: RequestOptions): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const outgoing = request(address, (answer) => {
      answer.resume();
      resolve(answer.statusCode === 200);
    });
    outgoing.once("error", reject);
    outgoing.end();
  });
}
