/** Releases bad and harmless changes of the starter platform while tenants write through Traefik. tests/README.md has the switches. */
import { afterAll, beforeAll, describe, test, vi } from "vitest";
import { runProgram, startRealCluster } from "../../testbed/src/index.ts";
import { kindFolder } from "../support/kind-folder.ts";
import { namedContext, type PodCluster } from "./cluster.ts";
import { badChanges, blindChanges, type Change, harmlessChanges } from "./releases/changes.ts";
import { bin, type Outcome, Trial } from "./releases/trial.ts";

// With more trials at once, their probes and requests leave two cores no time for the releases.
vi.setConfig({ maxConcurrency: 3 });

const lacksSettings = process.env.SLIPWAY_NO_SETTINGS;
const timeout = 1_800_000;
const folder = kindFolder();
const stop = new AbortController();
let cluster: PodCluster;

beforeAll(async () => {
  cluster = await startRealCluster({ pods: true, ingress: true });
  const args = [bin, "controller", "--port=0", `--kubeconfig=${cluster.kubeconfig}`];
  const ended = runProgram(process.execPath, args, { signal: stop.signal });
  const leases = () => cluster.run(["get", "leases", "--namespace=slipway-kinds", "-o=name"]);
  await Promise.race([ended, vi.waitUntil(leases, { interval: 1_000, timeout })]);
});

afterAll(async () => {
  stop.abort();
  await cluster?.[Symbol.asyncDispose]();
});

const numbered = (sort: string, changes: readonly Change[]) =>
  changes.map((change, index) => [`${sort}-${index + 1}`, change] as const);
const harmedIn = ({ tenants }: Outcome): number => tenants.filter(({ isHarmed }) => isHarmed).length;

const trialOf = (id: string, first: Change, deadlineSeconds: number): Trial =>
  new Trial(id, first, { cluster, folder: folder.path, hasSettings: !lacksSettings, deadlineSeconds });

async function release(id: string, change: Change, trial: Trial): Promise<Outcome> {
  const outcome = await trial.release(change);
  const counts = outcome.tenants
    .map(({ sent, failed, lost }) => `${failed} of ${sent} failed, ${lost} lost`)
    .join("; ");
  const ending = outcome.output.trimEnd().split("\n").slice(-8).join("\n    ");
  process.stdout.write(
    `| ${id} | ${change.title} | ${harmedIn(outcome)} harmed | exit ${outcome.code} | ${counts} |\n    ${ending}\n`,
  );
  return outcome;
}

// These need the testbed's own Traefik and controller, so they do not run in a cluster that a context names.
describe.skipIf(namedContext).for([
  ["bad", badChanges],
  ["blind", blindChanges],
] as const)("%s releases", ([sort, changes]) => {
  const rows = numbered(sort, changes);
  const harmed: number[] = [];
  /** Setting up the tenants costs more than a revert, so the next row takes them over. */
  const used: Trial[] = [];

  test.concurrent.for(rows)("%s is measured", { timeout }, async ([id, change], { expect }) => {
    const isPlain = !(change.before ?? change.spec ?? change.isSlow);
    let trial = isPlain ? used.shift() : undefined;
    if (!(await trial?.revert()) || trial === undefined) {
      await trial?.[Symbol.asyncDispose]();
      trial = trialOf(id, change, 120);
      await trial.setUp();
    }
    const outcome = await release(id, change, trial);
    if (isPlain) used.push(trial);
    else await trial[Symbol.asyncDispose]();
    // A release that is still under way, or a change that does not compile, would flatter the score.
    expect(outcome.output).not.toMatch(/timed out: |SyntaxError|is not defined/);
    if (change.says && !lacksSettings) expect(outcome.output).toMatch(change.says);
    harmed.push(harmedIn(outcome));
    if (!lacksSettings) expect(harmedIn(outcome) > 1, outcome.output).toBe(change.isMissed ?? false);
  });

  afterAll(async () => {
    for (const trial of used) await trial[Symbol.asyncDispose]();
    const caught = harmed.filter((count) => count <= 1);
    process.stdout.write(`${caught.length} of ${harmed.length} ${sort} releases harmed at most one tenant.\n`);
  });
});

// These need the testbed too.
describe.skipIf(namedContext)("harmless releases", () => {
  // Setting up the tenants costs more than a release, so several releases follow each other. Only the first may have a `spec`.
  const rows = numbered("harmless", harmlessChanges);
  const series = [rows.slice(0, 3), rows.slice(3, 6), rows.slice(6)].map(
    (some) => [some.map(([id]) => id).join(" "), some] as const,
  );

  test.concurrent.for(series)("%s pass", { timeout }, async ([, some], { expect }) => {
    await using trial = trialOf(...(some[0] as (typeof rows)[number]), 600);
    await trial.setUp();
    for (const [id, change] of some) {
      const outcome = await release(id, change, trial);
      expect.soft({ code: outcome.code, harmed: harmedIn(outcome) }, outcome.output).toEqual({ code: 0, harmed: 0 });
      expect.soft(outcome.tenants.map(({ hasMoved }) => hasMoved)).toEqual([true, true, true]);
    }
  });
});
