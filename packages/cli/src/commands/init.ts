import { mkdir, readFile, writeFile } from "node:fs/promises";
import { basename, join, resolve } from "node:path";
import { isJsonObject, type JsonValue } from "@slipway/objects";
import { loadDescriptions } from "@slipway/objects/kubernetes";
import type { CliCommand } from "../command.ts";
import { exitCodes } from "../exit-codes.ts";
import type { CliHost } from "../host.ts";
import { kubernetesTypeFiles } from "../import/kubernetes-types.ts";
import { writeTypes } from "../import/write-types.ts";
import { projectFiles } from "../init/project-files.ts";

export const initCommand: CliCommand = {
  register(program, host, run) {
    program
      .command("init")
      .description("Create a TypeScript project with a typed program and a test. Existing files are kept.")
      .argument("[folder]", "the project folder, created if missing", ".")
      .action((folder: string) => run(() => init(resolve(host.cwd, folder), host)));
  },
};

async function init(folder: string, { stdout }: CliHost): Promise<0> {
  await mkdir(folder, { recursive: true });
  const name = basename(folder)
    .toLowerCase()
    .replace(/[^a-z0-9-]+/g, "-");
  for (const [file, text] of projectFiles(name)) {
    const isNew = await writeNew(join(folder, file), text);
    if (isNew) stdout.write(`${file}\n`);
    else if (file === "package.json" && (await addTestScript(join(folder, file))))
      stdout.write(`${file} exists; added a test script\n`);
    else stdout.write(`${file} exists and is kept\n`);
  }
  await writeTypes(join(folder, "imports"), kubernetesTypeFiles(await loadDescriptions()));
  stdout.write("imports/ (types for all built-in kinds)\n");
  stdout.write("\nNext, in the project folder, install the dependencies and run: npx slipway synth main.ts\n");
  return exitCodes.success;
}

/** The test script that `npm init` writes. */
const placeholder = 'echo "Error: no test specified" && exit 1';

/** Returns false, changing nothing, if the package already has a real test script or is not valid JSON. */
async function addTestScript(path: string): Promise<boolean> {
  const text = await readFile(path, "utf8");
  let manifest: JsonValue;
  try {
    manifest = JSON.parse(text);
  } catch {
    return false;
  }
  if (!isJsonObject(manifest)) return false;
  const { scripts = {} } = manifest;
  if (!isJsonObject(scripts) || (scripts.test ?? placeholder) !== placeholder) return false;
  const updated = { ...manifest, scripts: { ...scripts, test: "node --test" } };
  await writeFile(path, `${JSON.stringify(updated, undefined, /^[ \t]+/m.exec(text)?.[0] ?? 2)}\n`);
  return true;
}

async function writeNew(path: string, text: string): Promise<boolean> {
  try {
    await writeFile(path, text, { flag: "wx" });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
    throw error;
  }
}
