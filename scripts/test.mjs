/**
 * `npm test`: installs what is missing, type-checks sources and tests, and runs the quick tests. Arguments are vitest's. The
 * last line says how many passed and failed; the type check counts as one.
 */
import { runTestSteps, runVitest, typeCheck } from "./run-tests.mjs";
import { checkNode, ensureInstalled } from "./setup.mjs";

if (process.argv.length === 2) process.env.SLIPWAY_QUICK = "1";

process.exitCode = await runTestSteps([
  async () => checkNode(),
  ensureInstalled,
  typeCheck,
  () => runVitest(process.argv.slice(2)),
]);
