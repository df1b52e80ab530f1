// @ts-check
/** `npm test`, `npm run check` and `npm run test:long`: installs what is missing, then starts the runner in `suites/`. */
import { checkNode, ensureInstalled, runScript } from "./setup.mjs";

await runScript(async () => {
  checkNode();
  await ensureInstalled();
  const { runTypeScript } = await import("./run-typescript.mjs");
  await runTypeScript("/scripts/suites/main.ts", process.argv.slice(2));
  return Number(process.exitCode);
});
