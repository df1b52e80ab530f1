import { Console } from "node:console";
import { dirname, resolve, sep } from "node:path";
import { type Cast, loadStandIns, type StandIn } from "@slipway/kinds/build";
import { SlipwayError } from "@slipway/objects";
import { findStandInModules } from "./find-modules.ts";

/** Loads the stand-ins beside a kind's module, and then those of the folders above it, up to the working folder. */
export async function loadProjectStandIns(module: string, cwd: string): Promise<Cast> {
  const folders = [dirname(resolve(cwd, module))];
  // The loop also visits the folders that it adds.
  for (const folder of folders) if (folder.startsWith(resolve(cwd) + sep)) folders.push(dirname(folder));
  const standIns: StandIn[] = [];
  let failure: string | undefined;
  // Within a folder, the last stand-in for a kind counts, as in a test cluster.
  for (const file of folders.flatMap((folder) => findStandInModules(folder).reverse())) {
    try {
      // Standard output is for the command's result.
      standIns.push(...(await loadStandIns(file, new Console(process.stderr))).standIns.toReversed());
    } catch (error) {
      if (!SlipwayError.isSlipwayError(error)) throw error;
      failure ??= error.message;
    }
  }
  return { standIns, failure };
}
