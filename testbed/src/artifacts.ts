import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, readdir, rename, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Supervisor } from "./supervisor.ts";

export const repository: string = join(import.meta.dirname, "..", "..");
export const artifacts: string = join(repository, "node_modules", ".cache", "slipway-artifacts");

/**
 * Resolves to the path of a file that is made again only when its inputs have changed. Only the latest of a name is kept.
 *
 * @param make writes `file`, and may use the temporary `folder`.
 */
export async function ensureArtifact(
  name: string,
  inputs: readonly (string | Buffer)[],
  make: (file: string, folder: string) => Promise<void>,
): Promise<string> {
  const hash = createHash("sha256");
  for (const input of inputs) hash.update(input).update("\0");
  const artifact = join(artifacts, `${hash.digest("hex").slice(0, 12)}-${name}`);
  if (existsSync(artifact)) return artifact;

  process.stderr.write(`  Making ${name} …\n`);
  const folder = await mkdtemp(join(tmpdir(), "slipway-artifact-"));
  await using supervisor = await Supervisor.start(folder);
  const unfinished = join(artifacts, `.unfinished-${supervisor.pid}`);
  supervisor.removeAtEnd([folder, unfinished]);
  await mkdir(artifacts, { recursive: true });
  await make(unfinished, folder);
  await rename(unfinished, artifact);
  for (const file of await readdir(artifacts)) {
    const path = join(artifacts, file);
    if (file.endsWith(`-${name}`) && path !== artifact) await rm(path, { force: true });
  }
  return artifact;
}
