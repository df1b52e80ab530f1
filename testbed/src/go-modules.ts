import { copyFile, cp, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Program } from "./programs.ts";
import { runProgram } from "./run-program.ts";

/** Where Go keeps the source of a module that the go.mod in `folder` requires. It is downloaded if it is missing. */
export async function downloadModule(
  { folder, module, goEnv }: Pick<Program, "folder" | "module" | "goEnv">,
  signal?: AbortSignal,
): Promise<string> {
  const downloaded: { Dir: string } = JSON.parse(
    await runProgram("go", ["-C", folder, "mod", "download", "-json", module], { env: goEnv, signal }),
  );
  return downloaded.Dir;
}

/**
 * Copies a program's module into `scratch`, without the code of its `omittedFiles`, and resolves to a go.mod that uses the copy.
 * Go's own `-overlay` refuses files in the cache of modules.
 */
export async function trimModule(program: Program, scratch: string, signal: AbortSignal): Promise<string> {
  const [copy, goMod] = [join(scratch, "module"), join(scratch, "go.mod")];
  await cp(await downloadModule(program, signal), copy, { recursive: true });
  await runProgram("chmod", ["-R", "u+w", copy]);
  for (const file of program.omittedFiles) {
    const source = await readFile(join(copy, file), "utf8");
    await writeFile(join(copy, file), /^package \w+\n/m.exec(source)?.[0] ?? "");
  }
  for (const file of ["go.mod", "go.sum"]) await copyFile(join(program.folder, file), join(scratch, file));
  await runProgram("go", ["mod", "edit", `-replace=${program.module}=${copy}`, goMod], { env: program.goEnv });
  return goMod;
}
