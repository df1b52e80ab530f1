/** `npm start`: installs and builds what is missing, then runs `slipway dev` with the example platform in this process. */
import { checkNode, ensureBuilt, ensureInstalled, runScript } from "./setup.mjs";

await runScript(async () => {
  checkNode();
  await ensureInstalled();
  await ensureBuilt();
  process.argv.splice(2, 0, "dev");
  await import("../packages/cli/dist/bin.js");
  return process.exitCode;
});
