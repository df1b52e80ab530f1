// @ts-check
/**
 * The only script that npm runs when it installs a package from git. It also runs after every `npm ci` in a checkout,
 * and for an installed copy that is linked or packed again. There it does nothing, and loads nothing else.
 */
import { basename } from "node:path";

if (basename(process.cwd()).startsWith("git-clone") && process.env.SLIPWAY_PREPARING === undefined) {
  process.env.SLIPWAY_PREPARING = "1"; // preparing starts npm, which runs this script again
  await import("./prepare-clone.mjs");
}
