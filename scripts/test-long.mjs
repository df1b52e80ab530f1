// @ts-check
/**
 * `npm run test:long [-- SUITE…]`: the tests that take too long for every change. Without arguments it runs every suite.
 * The last line says how many passed and failed.
 */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { sumCounts } from "./counts.mjs";
import { run } from "./run.mjs";
import { runTestSteps, runVitest } from "./run-tests.mjs";
import { checkNode, ensureBuilt, ensureInstalled, root, SetupError } from "./setup.mjs";

/**
 * To add a suite, add a line. `SLIPWAY_LONG` is set, so a file that CI runs too can do more here.
 *
 * @type {Readonly<Record<string, () => Promise<import("./counts.mjs").Counts>>>}
 */
const suites = {
  "cert-manager": () => runWithOperator("cert-manager", "github.com/cert-manager/cert-manager"),
  charts: () =>
    runVitest(
      ["tests/charts/imported", "tests/charts/in-kinds"],
      ["env", `SLIPWAY_HELM=${buildPrograms("helm").trim().slice("helm ".length)}`],
    ),
  cluster: runLongClusterFiles,
  conformance: () => runCommand("conformance/conformance", "--quick", "--jobs", "4"),
  "drop-in": async () => {
    await ensureInstalled(join(root, "tests", "drop-in", "peers"));
    return runVitest(["--config", "vitest.e2e.config.ts", "tests/drop-in/project"]);
  },
  image: () => runVitest(["--config", "vitest.e2e.config.ts", "tests/start/image"]),
  install: () => runVitest(["--config", "vitest.e2e.config.ts", "tests/start/install"]),
  kill: () => runVitest(["--config", "vitest.e2e.config.ts", "tests/start/kill.e2e"]),
  "kinds-killed": () => runVitest(["--config", "vitest.slow.config.ts", "tests/kinds/acceptance", "-t", "next leader"]),
  kubectl: replayKubectl,
  "kustomize-controller": () => runWithOperator("kustomize-controller", "github.com/fluxcd/kustomize-controller"),
  pods: () => runCommand("pods/pods", "--if-possible"),
  "public-sets": () => runVitest(["--config", "vitest.e2e.config.ts", "tests/start/public-sets"]),
  sandbox: () => runVitest(["tests/kinds/soak"]),
  simulation: () => runVitest(["tests/kinds/simulation"]),
};

/**
 * Downloads and builds first, because the test runs in a network namespace that has only loopback.
 *
 * @param {string} name of the testbed's program, and of its test in `tests/kinds`
 * @param {string} module the Go module that has its CRDs
 */
async function runWithOperator(name, module) {
  /** @param {readonly string[]} line */
  const succeeds = async ([command = "", ...args]) =>
    (await run(command, args, { cwd: root, stdio: ["ignore", "ignore", 2] }).catch(() => 1)) === 0;
  const isolated = ["unshare", "--map-root-user", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"];
  if (!(await succeeds([...isolated, "true"]))) {
    process.stderr.write(`${name} is skipped: it needs Linux, ip and the right to run unshare --net.\n`);
    return { passed: 0, failed: 0, skipped: 1 };
  }
  const programs = ["etcd", "kube-apiserver", "kube-controller-manager", "kubectl", "helm", name];
  const isPrepared =
    (await succeeds([process.execPath, "scripts/testbed.mjs", "build", ...programs])) &&
    (await succeeds(["go", "-C", `testbed/programs/${name}`, "mod", "download", module]));
  if (!isPrepared) throw new SetupError(`${name} and its cluster cannot be built. Check Go and its module proxy.`);
  return runVitest(["--config", "vitest.cluster.config.ts", `tests/kinds/${name}`], isolated);
}

/** At their usual size: cutting off every write of a kind's controller takes too long on a real cluster. */
async function runLongClusterFiles() {
  buildPrograms();
  delete process.env.SLIPWAY_LONG;
  try {
    return await runVitest(["--config", "vitest.cluster.config.ts", ".long.cluster"]);
  } finally {
    process.env.SLIPWAY_LONG = "1";
  }
}

/** Replays the recorded commands against `npm start` and in process, with the version of kubectl that was recorded. */
async function replayKubectl() {
  const withKubectl = ["env", `SLIPWAY_KUBECTL=${buildPrograms("kubectl").trim().slice("kubectl ".length)}`];
  return sumCounts([
    await runVitest(["--config", "vitest.e2e.config.ts", "tests/start/kubectl.e2e"], withKubectl),
    await runVitest(["tests/replay/recordings"], withKubectl),
  ]);
}

/** @param {string[]} programs @returns {string} A line for each program, with its name and path. */
function buildPrograms(...programs) {
  const args = ["scripts/testbed.mjs", "build", ...programs];
  return execFileSync(process.execPath, args, { cwd: root, encoding: "utf8", stdio: ["ignore", "pipe", "inherit"] });
}

/**
 * Runs a command of the tests, and reads its counts from its last line.
 *
 * @param {string[]} args for test-process.mjs
 * @returns {Promise<import("./counts.mjs").Counts>}
 */
async function runCommand(...args) {
  const child = spawn(process.execPath, ["scripts/test-process.mjs", ...args], {
    cwd: root,
    stdio: ["ignore", "pipe", "inherit"],
  });
  let output = "";
  child.stdout.on("data", (chunk) => {
    output += chunk;
    process.stdout.write(chunk);
  });
  const [code] = await once(child, "close");
  const [, passed = 0, failed = 1, skipped = 0] =
    /(\d+) passed, (\d+) failed(?:, (\d+) skipped)?\n$/.exec(output) ?? [];
  return { passed: Number(passed), failed: Number(failed) || (code === 0 ? 0 : 1), skipped: Number(skipped) };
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
