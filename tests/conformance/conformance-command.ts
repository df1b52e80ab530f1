import { mkdir, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { setTimeout } from "node:timers/promises";
import { parseArgs } from "node:util";
import { byCodeUnit } from "@slipway/objects";
import { ensurePrograms } from "../../testbed/src/index.ts";
import { mapBounded } from "../replay/map-bounded.ts";
import { startDevServer } from "../support/dev-server.ts";
import { serveWebhooks } from "./loopback-webhooks.ts";
import { readSpecList } from "./spec-lists.ts";
import { type SpecResult, specProgram } from "./spec-program.ts";

const usage = `Usage: npm run tool -- conformance/conformance [OPTIONS] [TEXT…]

Runs Kubernetes' own conformance specs against \`npm start\`: those that tests/conformance/specs.txt lists, and of these
the ones whose name has one of the texts in it.

  --all              the specs that are not listed, too, except those in not-counted.txt
  --quick            only those in quick.txt, as npm run test:long does
  --logs DIR         writes there what each spec that has not passed has printed
  --jobs N           how many specs at once (default 8); those marked [Serial] come last, one by one
  --kubeconfig FILE  against this cluster
  --update           writes into the list which of the specs that ran have passed. Read a new one first: if Slipway
                     lacks what it is about, it belongs in not-counted.txt

Exit code 1: a listed spec does not pass, or one passes that is not listed.
`;

export async function main(args: readonly string[]): Promise<number> {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      all: { type: "boolean", default: false },
      help: { type: "boolean", default: false },
      jobs: { type: "string", default: "8" },
      kubeconfig: { type: "string" },
      logs: { type: "string" },
      quick: { type: "boolean", default: false },
      update: { type: "boolean", default: false },
    },
  });
  if (values.help) {
    process.stdout.write(usage);
    return 0;
  }
  const listFile = values.quick ? "quick.txt" : "specs.txt";
  const listed = new Set(readSpecList(listFile));
  const notCounted = readSpecList("not-counted.txt");
  const paths = await ensurePrograms(["conformance", "conformance-webhook", "kubectl"]);
  await using cluster = await clusterAt(values.kubeconfig);
  await using _webhooks = await serveWebhooks(paths["conformance-webhook"], cluster.kubeconfig);
  const program = specProgram(paths.conformance, cluster.kubeconfig, paths.kubectl);
  const known = (await program.list()).filter((name) => name.includes("[Conformance]"));
  const isChosen = (name: string): boolean =>
    (values.all || listed.has(name)) && (positionals.length === 0 || positionals.some((text) => name.includes(text)));
  const chosen = known.filter((name) => isChosen(name) && !notCounted.includes(name));

  const run = async (names: readonly string[]): Promise<readonly SpecResult[]> => {
    const batch = await program.run(names);
    for (const result of batch) {
      process.stdout.write(`${result.outcome} ${result.seconds.toFixed(0).padStart(4)} s  ${result.name}\n`);
      if (values.logs !== undefined && result.outcome !== "passed") await writeLog(values.logs, result);
    }
    return batch;
  };
  const serial = chosen.filter((name) => name.includes("[Serial]"));
  const parallel = chosen.filter((name) => !serial.includes(name));
  const jobs = Number(values.jobs);
  const results = [
    ...(await mapBounded(inBatches(parallel, jobs), jobs, run)),
    ...(await mapBounded(inBatches(serial, 1), 1, run)),
  ].flat();

  const gone = [...listed, ...notCounted].filter((name) => !known.includes(name));
  const missed = results.filter(({ name, outcome }) => listed.has(name) && outcome !== "passed");
  const gained = results.filter(({ name, outcome }) => !listed.has(name) && outcome === "passed");
  if (values.update) {
    for (const name of [...gone, ...missed.map((result) => result.name)]) listed.delete(name);
    for (const { name } of gained) listed.add(name);
    await writeFile(
      join(import.meta.dirname, listFile),
      [...listed]
        .toSorted(byCodeUnit)
        .map((name) => `${name}\n`)
        .join(""),
    );
  }
  for (const { output } of missed) process.stdout.write(`\n${output}`);
  process.stdout.write(`\n${countsOf(results)}`);
  for (const name of gone) process.stdout.write(`there is no such spec:     ${name}\n`);
  for (const { name } of missed) process.stdout.write(`does not pass, and is listed: ${name}\n`);
  for (const { name } of gained) process.stdout.write(`passes, and is not listed:    ${name}\n`);
  const problems = gone.length + missed.length + gained.length;
  process.stdout.write(`${results.filter(hasPassed).length - gained.length} passed, ${problems} failed\n`);
  return problems === 0 ? 0 : 1;
}

const batchSize = 6;

/** Deals the specs out like cards, so that the slow ones of a group end up in different batches. */
function inBatches(names: readonly string[], jobs: number): string[][] {
  const length = Math.min(names.length, Math.max(jobs, Math.ceil(names.length / batchSize)));
  return Array.from({ length }, (_, batch) =>
    names.toSorted(byCodeUnit).filter((_name, index) => index % length === batch),
  );
}

interface RunningCluster extends AsyncDisposable {
  readonly kubeconfig: string;
}

/** That of the kubeconfig, or an empty one that is there as long as it is used. */
async function clusterAt(kubeconfig: string | undefined): Promise<RunningCluster> {
  if (kubeconfig !== undefined) return { kubeconfig: resolve(kubeconfig), [Symbol.asyncDispose]: async () => {} };
  const controlPlane = await startDevServer();
  // Its controllers are loaded after it answers, and the first specs would wait for them too long.
  const account = "/api/v1/namespaces/default/serviceaccounts/default";
  while ((await controlPlane.client.send("GET", account)).status !== 200) await setTimeout(100);
  return {
    kubeconfig: controlPlane.kubeconfig,
    async [Symbol.asyncDispose]() {
      process.stderr.write(controlPlane.errors());
      await controlPlane[Symbol.asyncDispose]();
    },
  };
}

async function writeLog(folder: string, { name, output }: SpecResult): Promise<void> {
  await mkdir(folder, { recursive: true });
  await writeFile(join(folder, `${name.replace(/[^\w-]+/g, "_").slice(0, 200)}.log`), output);
}

function hasPassed({ outcome }: SpecResult): boolean {
  return outcome === "passed";
}

/** How many of each group have passed: `[sig-apps]  40 of 48`. */
function countsOf(results: readonly SpecResult[]): string {
  const groups = new Map<string, SpecResult[]>();
  for (const result of results) {
    const group = /^\[[\w-]+\]/.exec(result.name)?.[0] ?? "";
    groups.set(group, [...(groups.get(group) ?? []), result]);
  }
  const lines = [...groups].map(
    ([group, all]) => `${group.padEnd(24)} ${String(all.filter(hasPassed).length).padStart(3)} of ${all.length}\n`,
  );
  return lines.toSorted(byCodeUnit).join("");
}
