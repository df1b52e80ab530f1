// @ts-check
/** `npm run check -- api` and `npm run api`: builds the packages, then compares them with the API report or updates it. */
import { join } from "node:path";
import { run } from "./run.mjs";
import { checkNode, ensureInstalled, root, runScript } from "./setup.mjs";

await runScript(async () => {
  checkNode();
  await ensureInstalled();
  await ensureInstalled(join(root, "tools"));
  const tsc = join(root, "node_modules/typescript/bin/tsc");
  for (const args of [
    [tsc, "-b"],
    [tsc, "-p", "tools"],
    ["tools/api-report.mjs", ...process.argv.slice(2)],
  ]) {
    const code = await run(process.execPath, args, { cwd: root, stdio: ["ignore", "inherit", "inherit"] });
    if (code !== 0) return code;
  }
  return 0;
});
