/** Finds the helm program, also behind the shim of a version manager. */
import { execFile } from "node:child_process";
import { access, constants, mkdir, mkdtemp, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, isAbsolute, join, resolve } from "node:path";
import { promisify } from "node:util";

/** @param path the folders in which to look, in the form of `PATH` */
export async function findHelm(path: string): Promise<string> {
  for (const folder of path.split(delimiter).filter(Boolean)) {
    const file = resolve(folder, process.platform === "win32" ? "helm.exe" : "helm");
    const found = await access(file, constants.X_OK).then(
      () => stat(file),
      () => undefined,
    );
    if (found?.isFile()) return file;
  }
  throw new Error("helm is not on the PATH. Install it: https://helm.sh/docs/intro/install/");
}

/**
 * Returns the program that a shim of mise or asdf starts. A shim needs the user's environment and working folder, so it
 * runs once with those and without a chart. Helm tells its plugins where it is, and `env` serves as one.
 */
export async function findProgramBehindShim(shim: string, path: string, signal: AbortSignal): Promise<string> {
  const plugins = await mkdtemp(join(tmpdir(), "slipway-helm-"));
  try {
    await mkdir(join(plugins, "locate"));
    await writeFile(join(plugins, "locate/plugin.yaml"), "name: locate\nversion: 1.0.0\ncommand: /usr/bin/env\n");
    const env = { ...process.env, PATH: path, HELM_PLUGINS: plugins, HELM_NO_PLUGINS: "" };
    const { stdout } = await promisify(execFile)(shim, ["locate"], { env, signal, timeout: 30_000 }).catch((cause) => {
      const said = (cause.stderr?.trim() || cause.message).split("\n", 1)[0];
      throw new Error(`the shim ${shim} does not start helm: ${said}. Put helm itself on the PATH.`, { cause });
    });
    const variable = (name: string): string => new RegExp(`^${name}=(.*)`, "m").exec(stdout)?.[1] ?? "";
    return isAbsolute(variable("HELM_BIN")) ? variable("HELM_BIN") : await findHelm(variable("PATH"));
  } finally {
    await rm(plugins, { recursive: true, force: true });
  }
}
