// @ts-check
/**
 * Prepares the temporary clone from which npm installs Slipway. npm comes here at least twice: from an `npm install` that
 * it starts in the clone, and then itself, just before it packs the clone.
 */
import { existsSync, realpathSync } from "node:fs";
import { unlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { npm, root, runScript } from "./setup.mjs";

/** Only the inner `npm install` is told the URL. */
const url = process.env._PACOTE_NO_PREPARE_?.split("\n").at(-1);

if (!existsSync(join(root, "packages/cli/dist/bin.js"))) await import("./assemble.mjs");
// A global installation has no other record of its source, which `slipway init` needs.
if (url !== undefined) await writeFile(join(root, "installed-from"), url.replace(/^(git\+https?:\/\/)[^/]*@/, "$1"));
else if (!process.exitCode) await runScript(replaceGlobalLink);

/**
 * The inner `npm install` inherits `--global`, so it replaces the installation in progress with a link to the clone, which
 * npm is about to delete. This installs a copy in its place, as `--install-links` would have.
 *
 * @returns {Promise<number>}
 */
async function replaceGlobalLink() {
  const prefix = process.env.npm_config_global_prefix;
  if (prefix === undefined) return 0;
  const installed = join(prefix, process.platform === "win32" ? "" : "lib", "node_modules", "slipway");
  if (!existsSync(installed) || realpathSync(installed) !== realpathSync(root)) return 0;
  await unlink(installed);
  return npm(["install", "--global", `--prefix=${prefix}`, "--install-links", "--ignore-scripts", root], root);
}
