import { existsSync } from "node:fs";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { basename, dirname, join, posix, resolve } from "node:path";
import { kubernetesTypeFiles, writeTypes } from "@slipway/inputs/import";
import { loadDescriptions } from "@slipway/objects/kubernetes";
import { Option } from "commander";
import type { CliCommand } from "../command.ts";
import { exitCodes } from "../exit-codes.ts";
import type { CliHost } from "../host.ts";
import { type CompletedManifest, completeManifest } from "../init/manifest.ts";
import { platformEnvironments, projectFiles, type Template, templates } from "../init/templates.ts";
import { usage } from "../usage.ts";

interface InitFlags {
  readonly kind: boolean;
  readonly platform?: boolean;
  readonly currentContext?: boolean;
}

export const initCommand: CliCommand = {
  register(program, host, run) {
    program
      .command("init")
      .description("Create a TypeScript project with a typed program and a test. Existing files are kept.")
      .argument("[folder]", "the project folder, created if missing", ".")
      .option("--kind", "start with a Kubernetes kind of your own instead of a program", false)
      .addOption(
        new Option(
          "--platform",
          "start with a platform of five kinds: WebApp, Database, DatabaseCluster, Cache and Site",
        ).conflicts("kind"),
      )
      .option("--current-context", "with --platform, use the kubeconfig's current context for the environment staging")
      .addHelpText(
        "after",
        "\nExamples:\n  slipway init web-app --kind\n  slipway init platform --platform --current-context\n",
      )
      .action((folder: string, flags: InitFlags) => run(() => init(resolve(host.cwd, folder), flags, host)));
  },
};

async function init(folder: string, flags: InitFlags, host: CliHost): Promise<0> {
  const { stdout } = host;
  if (flags.currentContext && !flags.platform) throw usage("--current-context is for a platform. Add --platform.");
  const context = flags.currentContext && (await (await import("../init/current-context.ts")).readStagingContext(host));
  const template = context
    ? { ...templates.platform, environments: platformEnvironments(context) }
    : templates[flags.platform ? "platform" : flags.kind ? "kind" : "program"];
  await mkdir(folder, { recursive: true });
  const manifest = await writeManifest(folder, template, host);
  const { core, command } = manifest.imports;
  const imports = posix.join(template.sources, "imports");
  const types = kubernetesTypeFiles(await loadDescriptions(), core);
  const files = projectFiles(core, command, template);
  const readme = await nameReadme(folder, flags.platform ? "PLATFORM.md" : "SLIPWAY.md", files.get("README.md"));
  for (const [name, text] of files) {
    const file = name === "README.md" ? readme : name;
    if (types.has(posix.relative(imports, file))) continue; // the example's own copy lacks the descriptions
    stdout.write((await writeNew(join(folder, file), text)) ? `${file}\n` : `${file} exists and is kept\n`);
  }
  await writeTypes(join(folder, imports), types);
  stdout.write(`${imports}/ (types for all built-in kinds)\n`);
  if (context && manifest.added.includes("environments"))
    stdout.write(`\nThe environment staging uses the context ${context}.\n`);
  else if (context) host.stderr.write("warning: package.json has environments, so --current-context is ignored.\n");
  const manager = existsSync(join(folder, "pnpm-lock.yaml")) ? "pnpm" : "npm";
  stdout.write(`\nNext, in the project folder: ${manager} install && ${manager} run ${template.firstScript}\n`);
  if (template.hint !== undefined) stdout.write(`${template.hint.replace("README.md", readme)}\n`);
  return exitCodes.success;
}

/** A repository often starts with a README of its own, which must not keep the template's instructions from the user. */
async function nameReadme(folder: string, otherName: string, text = ""): Promise<string> {
  const present = await readFile(join(folder, "README.md"), "utf8").catch(() => text);
  return present.startsWith(text.split("\n", 1)[0] ?? "") ? "README.md" : otherName;
}

async function writeManifest(folder: string, template: Template, { stdout }: CliHost): Promise<CompletedManifest> {
  const path = join(folder, "package.json");
  const name = basename(folder)
    .toLowerCase()
    .replace(/[^a-z0-9-]+/g, "-");
  const isNew = !existsSync(path);
  const before = isNew ? JSON.stringify({ name, private: true, type: "module" }) : await readFile(path, "utf8");
  const { text, added, imports } = await completeManifest(before, folder, template);
  if (added.length > 0) await writeFile(path, text);
  if (isNew) stdout.write("package.json\n");
  else
    stdout.write(
      added.length > 0 ? `package.json exists; added ${added.join(", ")}\n` : "package.json exists and is kept\n",
    );
  return { text, added, imports };
}

async function writeNew(path: string, text: string): Promise<boolean> {
  await mkdir(dirname(path), { recursive: true });
  try {
    await writeFile(path, text, { flag: "wx" });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
    throw error;
  }
}
