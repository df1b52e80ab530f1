/** Prints what the operations on kinds report. */
import {
  countInstances,
  findUndoCommands,
  prepareReturn,
  printable,
  type WaitOptions,
} from "@slipway/kinds/operations";
import type { Compiled, KubeClient } from "@slipway/objects";
import { type ExitCode, exitCodes } from "../exit-codes.ts";
import type { CliHost } from "../host.ts";

export function printingProgress(client: KubeClient, host: CliHost): Omit<WaitOptions, "timeoutMs"> {
  return {
    client,
    signal: host.interrupted,
    now: () => host.server.now(),
    onProgress: (line) => host.stderr.write(`${printable(line)}\n`),
  };
}

export function reportFailure(kind: string, failure: string | undefined, { stderr }: CliHost): ExitCode {
  if (failure === undefined) return exitCodes.success;
  stderr.write(`error: ${printable(`${kind}: ${failure}`)}\n`);
  return exitCodes.failure;
}

/** Call this before a rollback. The function that it returns waits for the instances, and prints those that fail. */
export async function prepareKindRollback(
  compiled: readonly Compiled[],
  client: KubeClient,
  host: CliHost,
): Promise<(timeoutMs: number) => Promise<ExitCode>> {
  const follow = await prepareReturn(compiled, printingProgress(client, host));
  return async (timeoutMs) => {
    let exitCode: ExitCode = exitCodes.success;
    await follow(timeoutMs, (kind, failure) => {
      exitCode = reportFailure(kind, failure, host);
    });
    return exitCode;
  };
}

/** Follows a rollback to these objects that cannot work. */
export async function offerUndo(compiled: readonly Compiled[], client: KubeClient, host: CliHost): Promise<void> {
  const commands = await findUndoCommands(compiled, client, host.interrupted);
  const advice = `To take back only the latest code, and keep the present schemas and rights, run: ${commands.join(", and ")}`;
  if (commands.length > 0) printingProgress(client, host).onProgress(advice);
}

/** Says how far the preview of a kind has come. The pauses double from five seconds to a minute, so that the output stays short. */
export function printingCounts(kind: string, { server, stderr }: CliHost): (done: number, total: number) => void {
  let [lastMs, pauseMs] = [server.now().getTime(), 5_000];
  return (done, total) => {
    const nowMs = server.now().getTime();
    if (nowMs - lastMs < pauseMs) return;
    [lastMs, pauseMs] = [nowMs, Math.min(pauseMs * 2, 60_000)];
    const step = done === 0 ? "reading" : `checked ${done} of`;
    stderr.write(`${printable(kind)}: ${step} ${countInstances(total)}\n`);
  };
}
