import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { promisify } from "node:util";

export const repository = join(import.meta.dirname, "../..");
export const websiteModule = join(import.meta.dirname, "kinds/website.ts");
const bin = join(repository, "packages/cli/dist/bin.js");

/** The link that `slipway dev` and `slipway dashboard` print. */
const linkPattern = /http:\/\/127\.0\.0\.1:\d+\/\S*#token=[\w-]+(?=\s)/;

export interface Served extends AsyncDisposable {
  readonly link: string;
}

export async function slipway(cwd: string, ...args: string[]): Promise<string> {
  return (await promisify(execFile)(process.execPath, [bin, ...args], { cwd })).stdout;
}

/** Starts the built command, and resolves once it has printed its link. */
export async function serve(cwd: string, ...args: string[]): Promise<Served> {
  const child = spawn(process.execPath, [bin, ...args], { cwd, stdio: ["ignore", "pipe", "pipe"] });
  const closed = once(child, "close");
  let output = "";
  const link = await new Promise<string>((resolve, reject) => {
    const look = (chunk: string): void => {
      output += chunk;
      const [found] = linkPattern.exec(output) ?? [];
      if (found !== undefined) resolve(found);
    };
    for (const stream of [child.stdout, child.stderr]) stream.setEncoding("utf8").on("data", look);
    closed.then(() => reject(new Error(`slipway ${args.join(" ")} has ended:\n${output}`)), reject);
  });
  return {
    link,
    async [Symbol.asyncDispose]() {
      child.kill();
      await closed;
    },
  };
}
