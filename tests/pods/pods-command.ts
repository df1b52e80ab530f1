import { formatCounts } from "../../scripts/counts.mjs";
import { runTestSteps, runVitest } from "../../scripts/run-tests.mjs";
import { ensureBuilt } from "../../scripts/setup.mjs";
import { ensureNodePrograms, ensureSlipwayImage, MachineLacksError, TestbedError } from "../../testbed/src/index.ts";
import { findProgram } from "../support/find-program.ts";

const usage = `Usage: npm run test:pods -- [OPTIONS] [ARGUMENTS OF VITEST]

Runs tests/pods on nodes of the testbed, after downloading and building what they need.

  --context NAME   uses that context of your kubeconfig instead, and installs and removes Slipway's controller there.
                   The images are loaded into a cluster of kind. Load \`npm run testbed -- images\` into any other.
  --if-possible    counts the tests as skipped, instead of failing, on a machine that cannot run a node
`;

export async function main(args: readonly string[]): Promise<number> {
  if (args.includes("--help")) {
    process.stdout.write(usage);
    return 0;
  }
  const rest = args.filter((arg) => arg !== "--if-possible").flatMap((arg) => arg.split(/(?<=^--context)=/));
  const at = rest.indexOf("--context");
  const context = at === -1 ? undefined : (rest.splice(at, 2)[1] ?? "");
  try {
    await prepare(context);
  } catch (error) {
    if (!(error instanceof TestbedError)) throw error;
    const isLacking = error instanceof MachineLacksError;
    const failed = isLacking && args.includes("--if-possible") ? 0 : 1;
    process.stdout.write(`${failed ? "" : "skipped: tests/pods: "}${error.message}\n`);
    if (isLacking) process.stdout.write("To use another cluster, such as kind's, pass --context NAME.\n");
    process.stdout.write(`${formatCounts({ passed: 0, failed, skipped: 1 - failed })}\n`);
    return failed;
  }
  process.env.SLIPWAY_PODS_CONTEXT = context ?? "";
  return runTestSteps([ensureBuilt, () => runVitest(["--config", "vitest.pods.config.ts", ...rest])]);
}

/** Fills the caches before the tests' time limits begin. */
async function prepare(context: string | undefined): Promise<void> {
  if (context === undefined) {
    await ensureNodePrograms();
    await ensureSlipwayImage();
    return;
  }
  if (context === "") throw new TestbedError("--context takes the name of a context, such as kind-kind.");
  for (const program of context.startsWith("kind-") ? ["kubectl", "kind"] : ["kubectl"]) {
    if (findProgram(program) === undefined)
      throw new TestbedError(`--context ${context} needs ${program} on the PATH.`);
  }
}
