/** Runs the starter's verification scripts against servers on loopback. */
import { once } from "node:events";
import { chmodSync } from "node:fs";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { delimiter, join } from "node:path";
import { beforeAll, type TestContext } from "vitest";
import { type ProgramFailedError, runProgram } from "../../../testbed/src/index.ts";
import { kindFolder } from "../../support/kind-folder.ts";

/** Without a result, the connection is dropped. */
export type Answer = (
  request: IncomingMessage,
) => readonly [status: number, body?: string, location?: string] | undefined;

/** Resolves to the server's host and port. */
export async function serve(answer: Answer, { onTestFinished }: TestContext): Promise<string> {
  const server = createServer((request, response) => {
    const [status, body, location] = answer(request) ?? [];
    if (status === undefined) response.destroy();
    else response.writeHead(status, location ? { location } : {}).end(body);
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** The result runs a script with a `sleep` that takes no time, and resolves to `passed: OUTPUT` or `EXIT CODE: ERRORS`. */
export function useScripts(): (name: string, variables: Record<string, string>) => Promise<string> {
  const folder = kindFolder();
  beforeAll(() => chmodSync(folder.write("sleep", "#!/bin/sh\n"), 0o755));
  return (name, variables) => {
    const script = join(import.meta.dirname, `../../../examples/platform/kinds/verify/${name}.sh`);
    const env = { ...variables, PATH: folder.path + delimiter + process.env.PATH, TMPDIR: folder.path, no_proxy: "*" };
    return runProgram("sh", ["-eu", script], { env }).then(
      (output) => `passed: ${output}`,
      ({ exitCode, stderr }: ProgramFailedError) => `${exitCode}: ${stderr}`,
    );
  };
}
