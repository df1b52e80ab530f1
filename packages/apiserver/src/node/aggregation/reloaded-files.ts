import { readFile } from "node:fs/promises";
import { SlipwayError } from "@slipway/objects";
import { pause } from "@slipway/objects/cluster";
import type { ServerHost } from "../../generic/host.ts";

export interface ReloadOptions {
  readonly host: Pick<ServerHost, "logError">;
  /** Stops the reloading. */
  readonly signal: AbortSignal;
}

const pollMs = 2_000;

/**
 * Calls `use` with the contents of the files, now and after each change. Only the first call can reject: later failures are
 * logged, and the previous contents stay in use. The files are polled, because the kubelet replaces a mounted Secret through a
 * symbolic link.
 *
 * @throws {SlipwayError} `READ_FAILED`
 */
export async function followFiles(
  paths: readonly string[],
  use: (texts: readonly string[]) => void,
  { host, signal }: ReloadOptions,
): Promise<void> {
  let known: readonly string[] = [];
  const load = async (): Promise<void> => {
    const texts = await Promise.all(paths.map(read));
    if (texts.every((text, index) => text === known[index])) return;
    known = texts;
    use(texts);
  };
  const poll = async (): Promise<void> => {
    for (await pause(pollMs, signal); !signal.aborted; await pause(pollMs, signal)) {
      await load().catch((error: unknown) => host.logError(`reload of ${paths[0]}`, error));
    }
  };
  await load();
  void poll();
}

async function read(path: string): Promise<string> {
  try {
    return await readFile(path, "utf8");
  } catch (cause) {
    throw new SlipwayError(`${path}: cannot be read. Check the path and its permissions.`, {
      code: "READ_FAILED",
      cause,
    });
  }
}
