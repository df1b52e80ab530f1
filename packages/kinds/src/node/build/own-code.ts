/** Slipway's own files, as far as builds depend on them. */
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, extname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { byCodeUnit } from "@slipway/objects";

const here = fileURLToPath(import.meta.url);
/** The folder `src` or `dist` of this package. */
export const ownCodeFolder: string = resolve(here, "../../..");
export const ownFile = (path: string): string => join(ownCodeFolder, path + extname(here));

const packages = ["cel", "core", "deploy", "kinds", "objects"];
const tools = ["@jitl/quickjs-wasmfile-release-sync", "@jridgewell/sourcemap-codec", "fflate", "rolldown"];

let files: readonly string[] | undefined;
let digest: string | undefined;
let isRunning: boolean | undefined;

/** A digest of Slipway's own code. It stands for the version, whose number is the same for many commits. */
export function digestOfOwnCode(): string {
  digest ??= ownFiles()
    .reduce((sum, file) => sum.update(`\0${file}\0`).update(readFileSync(file)), createHash("sha256"))
    .update(process.version)
    .digest("hex");
  return digest;
}

/** Whether {@link digestOfOwnCode} is of the code that runs. Slipway may have been compiled or upgraded since this process began. */
export function runsDigestedCode(): boolean {
  isRunning ??= ownFiles().every((file) => statSync(file).ctimeMs < performance.timeOrigin);
  return isRunning;
}

function ownFiles(): readonly string[] {
  files ??= [
    ...packages.flatMap((name) => codeIn(resolve(ownCodeFolder, "../..", name, basename(ownCodeFolder)))),
    ...tools.flatMap((name) => {
      const folders = createRequire(here).resolve.paths(name) ?? [];
      return folders.map((folder) => join(folder, name, "package.json")).find(existsSync) ?? [];
    }),
  ].sort(byCodeUnit);
  return files;
}

function codeIn(folder: string): readonly string[] {
  const extension = extname(here);
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    return entry.isDirectory() ? codeIn(path) : path.endsWith(extension) ? path : [];
  });
}
