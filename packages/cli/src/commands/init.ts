import { mkdir, readFile, writeFile } from "node:fs/promises";
import { basename, join, resolve } from "node:path";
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
    stdout.write(`${file}${isNew ? "" : " exists and is kept"}\n`);
  }
  await replacePlaceholderTest(join(folder, "package.json"));
  await writeTypes(join(folder, "imports"), kubernetesTypeFiles(await loadDescriptions()));
  stdout.write("imports/ (types for all built-in kinds)\n");
  stdout.write("\nNext, in the project folder, install the dependencies and run: npx slipway synth main.ts\n");
  return exitCodes.success;
}

/** `npm init` writes a test script that always fails. */
async function replacePlaceholderTest(path: string): Promise<void> {
  const placeholder = JSON.stringify('echo "Error: no test specified" && exit 1');
  const text = await readFile(path, "utf8");
  if (text.includes(placeholder)) await writeFile(path, text.replace(placeholder, '"node --test"'));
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
