import { shippedDefinitions } from "../cozystack/platform.ts";
import { startCozystackCluster, startKubeCluster, startListeningKubeCluster, workOn } from "./clusters.ts";
import { effectReader, effectRepair } from "./effects.ts";
import { findKubectl } from "./kubectl-program.ts";
import { type ListeningServer, runKubectlSequence } from "./kubectl-sequence.ts";
import { runLifeCycle } from "./life-cycle.ts";
import { answerAsPlatformWebhook } from "./platform-webhooks.ts";
import { RecordedWebhooks, withBundles } from "./recorded-webhooks.ts";
import type { Recording } from "./recording.ts";
import { runSequence, type SequenceOptions, type StepResult } from "./run-sequence.ts";
import { cleanServer } from "./server-cleanup.ts";
import { keepSystemObjects, systemOptions } from "./system-objects.ts";

/** What came of one file. */
export interface FileResult {
  /** `kube/http/basics`. */
  readonly name: string;
  readonly format: Recording["format"];
  readonly results: readonly StepResult[];
  /** How many steps the file has, without preparations. */
  readonly cases: number;
  /** Why nothing ran. */
  readonly skipped?: string | undefined;
  /** What the server logged as failures of its own. */
  readonly failures: readonly string[];
  readonly seconds: number;
}

const kubeGroups = ["record.example.dev"] as const;
const cozystackGroups = ["apps.cozystack.io", "core.cozystack.io", "sdn.cozystack.io"] as const;

/** Replays a file against a cluster of its own in this process. */
export async function replayInProcess(
  recording: Recording,
  options: Pick<SequenceOptions, "listed" | "onAnswer"> = {},
): Promise<FileResult> {
  const startedAt = performance.now();
  const { name, format } = recording;
  const cases = caseCount(recording);
  const seconds = (): number => (performance.now() - startedAt) / 1_000;
  const skipped = (why: string): FileResult => ({
    name,
    format,
    cases,
    results: [],
    skipped: why,
    failures: [],
    seconds: 0,
  });
  if (recording.missing !== undefined) return skipped(recording.missing);
  if (format === "kubectl") {
    const kubectl = await findKubectl(process.env);
    if ("missing" in kubectl) return skipped(kubectl.missing);
    await using cluster = await startListeningKubeCluster(definitionsOf(recording), withControllers.has(name));
    await using _system = await keepSystemObjects(name, cluster);
    const results = await runKubectlSequence(recording, { kubectl: kubectl.path, cluster, groups: kubeGroups });
    return { name, format, cases, results, failures: cluster.failures, seconds: seconds() };
  }
  if (/^built-in\/http\/(?:life-|access-accounts)/.test(name)) {
    await using cluster = await startKubeCluster();
    const results = await runLifeCycle(recording, cluster);
    return { name, format, cases, results, failures: cluster.failures, seconds: seconds() };
  }
  if (format === "kube") {
    const webhooks = new RecordedWebhooks();
    await using cluster = await startKubeCluster(
      definitionsOf(recording),
      webhooks,
      withControllers.has(name) || name.startsWith("admission/"),
    );
    await using _system = await keepSystemObjects(name, cluster);
    const isShared = withControllers.has(name);
    await using _controllers = isShared ? workOn(cluster, "basic") : undefined;
    const { setTime } = cluster;
    const sender = withBundles(cluster.sender);
    const surroundings = { sender, setTime, webhooks, isShared, groups: kubeGroups };
    const results = await runSequence(recording, { ...options, ...surroundings, ...systemOptions(name) });
    return { name, format, cases, results, failures: cluster.failures, seconds: seconds() };
  }
  const webhooks = new RecordedWebhooks(answerAsPlatformWebhook);
  // These files were recorded after securitygroups.jsonl had installed Cilium's definition.
  await using cluster = await startCozystackCluster(/\/(?:admission|webhooks)$/.test(name), webhooks);
  const { sender } = cluster;
  const prefixes = new Map(shippedDefinitions().map(({ plural, release }) => [plural, release.prefix]));
  const effects = effectReader(sender, prefixes);
  const repair = effectRepair(sender);
  const results = await runSequence(recording, {
    ...options,
    sender,
    effects,
    repair,
    webhooks,
    groups: cozystackGroups,
  });
  return { name, format, cases, results, failures: cluster.failures, seconds: seconds() };
}

/** Files that were recorded while controllers worked, with the recorder as scheduler and kubelet. */
const withControllers: ReadonlySet<string> = new Set([
  "admission/policy-types",
  "built-in/http/access-constrained",
  "built-in/http/access-escalation",
  "built-in/http/access-reviews",
  "built-in/http/access-roles",
  "built-in/http/access-tokens",
  "kube/http/builtin",
  "kube/http/delete-options",
  "kube/http/owner-references",
  "built-in/http/access-bootstrap",
  "built-in/kubectl/kb-auth",
  "built-in/kubectl/kb-rollout",
]);

/** Where the kinds are that a recording of kube-apiserver or kubectl is about, unless they are Kubernetes' own. */
function definitionsOf({ name }: Pick<Recording, "name">): string | undefined {
  return name.startsWith("built-in/") ? undefined : "tests/recordings/kube/crds";
}

function caseCount({ steps }: Pick<Recording, "steps">): number {
  return steps
    .map((step): number => {
      if (step.type === "kubectl") return (step.setup === undefined ? 1 : 0) + caseCount({ steps: step.during });
      // Of what ran inside a watch of cozystack-api only the status was kept.
      const inner = step.during.filter(({ headers }) => Object.keys(headers).length > 0);
      return (step.isPreparation ? 0 : 1) + caseCount({ steps: inner });
    })
    .reduce((sum, count) => sum + count, 0);
}

/**
 * Replays a file of kube-apiserver or kubectl against a live server that has its kinds, and removes what it left there.
 * Other formats are skipped.
 */
export async function replayOnServer(recording: Recording, server: ListeningServer): Promise<FileResult> {
  const startedAt = performance.now();
  const { name, format } = recording;
  const file = { name, format, cases: caseCount(recording), failures: [] };
  const skipped = (why: string): FileResult => ({ ...file, results: [], skipped: why, seconds: 0 });
  if (format === "cozystack") return skipped(`${format} recordings run in process`);
  const { sender } = server;
  let results: readonly StepResult[];
  if (format === "kubectl") {
    const kubectl = await findKubectl(process.env);
    if ("missing" in kubectl) return skipped(kubectl.missing);
    results = await runKubectlSequence(recording, { kubectl: kubectl.path, cluster: server, groups: kubeGroups });
  } else {
    const options = { sender, groups: kubeGroups, patienceMs: LIVE_PATIENCE_MS, isShared: true };
    results = await runSequence(recording, options);
  }
  await cleanServer(recording, sender, kubeGroups);
  return { ...file, results, seconds: (performance.now() - startedAt) / 1_000 };
}

/** Controllers of a live server may need so long. */
const LIVE_PATIENCE_MS = 10_000;

export interface Counts {
  readonly passed: number;
  readonly total: number;
}

/** Preparations are no cases. */
export function countsOf({ results }: Pick<FileResult, "results">): Counts {
  const cases = results.filter(({ isPreparation, outcome }) => !isPreparation && outcome !== "skipped");
  return { passed: cases.filter(({ outcome }) => outcome === "passed").length, total: cases.length };
}
