// @ts-check
/**
 * `npm run test:long [-- SUITE…]`: the tests that take too long for every change. Without arguments it runs every suite.
 * The last line says how many passed and failed.
 */
import { runTestSteps, runVitest } from "./run-tests.mjs";
import { checkNode, ensureBuilt, ensureInstalled, SetupError } from "./setup.mjs";

/**
 * To add a suite, add a line. `SLIPWAY_LONG` is set, so a file that CI runs too can do more here.
 *
 * @type {Readonly<Record<string, () => Promise<import("./counts.mjs").Counts>>>}
 */
const suites = {
  cluster: runLongClusterFiles,
  install: () => runVitest(["--config", "vitest.e2e.config.ts", "tests/start/install"]),
  kill: () => runVitest(["--config", "vitest.e2e.config.ts", "tests/start/kill.e2e"]),
  "kinds-killed": () => runVitest(["--config", "vitest.slow.config.ts", "tests/kinds/acceptance", "-t", "next leader"]),
  "public-sets": () => runVitest(["--config", "vitest.e2e.config.ts", "tests/start/public-sets"]),
  sandbox: () => runVitest(["tests/kinds/soak"]),
};

/** At their usual size: cutting off every write of a kind's controller takes too long on a real cluster. */
async function runLongClusterFiles() {
  delete process.env.SLIPWAY_LONG;
  try {
    return await runVitest(["--config", "vitest.cluster.config.ts", ".long.cluster"]);
  } finally {
    process.env.SLIPWAY_LONG = "1";
  }
}

const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(suites);
process.env.SLIPWAY_LONG = "1";

process.exitCode = await runTestSteps([
  async () => {
    const unknown = names.find((name) => !Object.hasOwn(suites, name));
    if (unknown !== undefined)
      throw new SetupError(`There is no suite ${unknown}. Choose from: ${Object.keys(suites).join(", ")}.`);
    checkNode();
  },
  ensureInstalled,
  ensureBuilt,
  ...names.flatMap((name) => suites[name] ?? []),
]);
