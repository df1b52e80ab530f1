import { systemHost } from "@slipway/apiserver";
import { type CliHost, main } from "@slipway/cli";
import { expect } from "vitest";
import { HttpsClient } from "./control-plane-process.ts";

export interface DevRun extends ServingRun {
  readonly client: HttpsClient;
}

export interface Streams {
  readonly host: CliHost;
  readonly interrupt: AbortController;
  stdout(): string;
  stderr(): string;
  /** Resolves when stdout holds the text. */
  waitFor(text: string): Promise<void>;
}

/** The surroundings of a command that runs in `folder`. */
export function streams(folder: string): Streams {
  const interrupt = new AbortController();
  let [out, err] = ["", ""];
  let wake = (): void => {};
  const host: CliHost = {
    cwd: folder,
    env: {},
    interrupted: interrupt.signal,
    stdout: {
      write: (text) => {
        out += text;
        wake();
      },
    },
    stderr: {
      write: (text) => {
        err += text;
      },
    },
    server: systemHost((message, error) => {
      err += `${message}: ${error}\n`;
    }),
  };
  return {
    host,
    interrupt,
    stdout: () => out,
    stderr: () => err,
    async waitFor(text) {
      while (!out.includes(text)) {
        await new Promise<void>((done) => {
          wake = done;
        });
      }
    },
  };
}

/** A command in this process that serves until it is disposed of. */
export interface ServingRun extends AsyncDisposable {
  stdout(): string;
  stderr(): string;
}

/** Resolves when the command has said `ready`, and rejects when it ends before. */
export async function startServing(
  folder: string,
  args: readonly string[],
  ready: string,
  env = {},
): Promise<ServingRun> {
  const { host, interrupt, stdout, stderr, waitFor } = streams(folder);
  const running = main(args, { ...host, env });
  const early = running.then((code) => {
    throw new Error(`ended with ${code}: ${stderr()}`);
  });
  await Promise.race([waitFor(ready), early]);
  early.catch(() => {});
  return {
    stdout,
    stderr,
    async [Symbol.asyncDispose]() {
      interrupt.abort();
      expect(await running).toBe(0);
    },
  };
}

/** `slipway dev`, until it is ready. Unless `args` say otherwise, no controller adds objects of its own and no definitions are loaded. */
export async function startDev(folder: string, args: readonly string[]): Promise<DevRun> {
  const plain = ["dev", "--port", "0", "--workloads", "none"];
  if (!args.includes("--definitions")) plain.push("--no-definitions");
  const run = await startServing(folder, [...plain, ...args], "kubectl get");
  const kubeconfig = /KUBECONFIG=(\S+)/.exec(run.stdout())?.[1]?.replace("$PWD", folder) ?? "";
  const client = await HttpsClient.fromKubeconfig(kubeconfig);
  return {
    ...run,
    client,
    async [Symbol.asyncDispose]() {
      client.close();
      await run[Symbol.asyncDispose]();
    },
  };
}
