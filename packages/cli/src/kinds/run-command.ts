/** `slipway kinds run`. Beyond discovery, it needs only to get and patch the instance. */

import { randomBytes } from "node:crypto";
import { findTarget, parseTarget } from "@slipway/applications/explain";
import { mapBounded, refOfChild } from "@slipway/deploy/engine";
import { connect } from "@slipway/deploy/node";
import { printable, recordedChildren } from "@slipway/kinds/operations";
import { builtInScope, formatReference, type KubeClient, type KubernetesObject, numberAt } from "@slipway/objects";
import { pause, refOf } from "@slipway/objects/cluster";
import {
  actionOperations,
  actionRunsOf,
  causesAndSteps,
  formatFailure,
  hasEnded,
  hasStatusCode,
  isInstance,
  isVerification,
  offeredActionsOf,
} from "@slipway/objects/facts";
import { type ExitCode, exitCodes } from "../exit-codes.ts";
import { type ConnectionFlags, connectOptions, contextNamespace } from "../flags/set-flags.ts";
import type { CliHost } from "../host.ts";
import { instanceArguments } from "../output/instance-failure.ts";
import { formatTerminations } from "../output/terminations.ts";
import { terminationsOfAction } from "./terminations.ts";

export interface RunFlags extends ConnectionFlags {
  readonly namespace?: string;
  readonly wait: boolean;
  readonly timeout: number;
}

const pollMs = 500;
const concurrentRuns = 8;

const stands = "The request stands, and slipway explain shows its result.";

export async function runAction(name: string, action: string, flags: RunFlags, host: CliHost): Promise<ExitCode> {
  const [target, signal] = [parseTarget(name, flags.namespace), host.interrupted];
  const namespace = target.namespace || (await contextNamespace(flags, host));
  await using client = await connect(connectOptions(flags, host));
  const instance = await findTarget({ ...target, namespace }, client, signal);
  const isWholeTree = action === "verify" && !offeredActionsOf(instance).includes(action);
  const all = isWholeTree ? await findVerifications(instance, client, signal) : [];
  return await runAll(all.length > 0 ? all : [{ instance, action }], client, flags, host);
}

export interface Run {
  readonly instance: KubernetesObject;
  readonly action: string;
  /** Whether a failure is only reported. @default false */
  readonly mayFail?: boolean;
}

export type Patience = Pick<RunFlags, "wait" | "timeout">;

/** Those of an instance, and of all that it nests. */
async function findVerifications(
  instance: KubernetesObject,
  client: KubeClient,
  signal: AbortSignal,
): Promise<readonly Run[]> {
  const found = offeredActionsOf(instance)
    .filter(isVerification)
    .map((action) => ({ instance, action }));
  for (const ref of recordedChildren(instance).map(refOfChild)) {
    if (builtInScope(ref) !== undefined) continue;
    const child = await client
      .get(ref, { signal })
      .catch((error: unknown) => (hasStatusCode(error, 403) ? undefined : Promise.reject(error)));
    if (child !== undefined && isInstance(child)) found.push(...(await findVerifications(child, client, signal)));
  }
  return found;
}

export async function runAll(
  runs: readonly Run[],
  client: KubeClient,
  flags: Patience,
  host: CliHost,
): Promise<ExitCode> {
  const codes = await mapBounded(runs, concurrentRuns, (run) => runOne(run, client, flags, host));
  return codes.some((code, index) => code === exitCodes.failure && !runs[index]?.mayFail)
    ? exitCodes.failure
    : exitCodes.success;
}

async function runOne(
  { instance, action }: Run,
  client: KubeClient,
  flags: Patience,
  host: CliHost,
): Promise<ExitCode> {
  const signal = host.interrupted;
  const [ref, startMs] = [refOf(instance), performance.now()];
  const line = (fact: string): string => `${printable(`${formatReference(ref)}: ${fact}`)}\n`;
  const fail = (fact: string): ExitCode => {
    host.stderr.write(`error: ${line(fact)}`);
    return exitCodes.failure;
  };
  const succeed = (fact: string): ExitCode => {
    host.stdout.write(line(fact));
    return exitCodes.success;
  };
  const readAgain = (): Promise<KubernetesObject | undefined> =>
    pause(pollMs, signal).then(() => client.get(ref, { signal }));
  const isLate = (): boolean => performance.now() - startMs >= flags.timeout * 1000;

  // A request that comes before the first pass could be taken for one that a restore has brought, and be skipped.
  if (isNew(instance)) host.stderr.write(line("waiting for the controller's first report"));
  while (isNew(instance)) {
    if (isLate()) return fail(`timed out, and ${action} was not requested. Check that the controller of kinds runs.`);
    const live = await readAgain();
    if (live === undefined) return fail(`it was deleted before ${action} was requested`);
    instance = live;
  }
  const obstacle = findObstacle(instance, action);
  if (obstacle !== undefined) return fail(obstacle);
  const id = Date.now().toString(36) + randomBytes(4).toString("hex");
  const { uid } = (
    await client.patch(ref, actionOperations(instance, action, id), { fieldManager: "slipway-run", signal })
  ).metadata;
  if (!flags.wait) return succeed(`${action} is requested`);

  for (let said = ""; ; ) {
    const live = await readAgain().catch((error: unknown) => {
      host.stderr.write(line(`no longer waiting for ${action}. ${stands}`));
      throw error;
    });
    if (live === undefined || live.metadata.uid !== uid) return fail(`it was deleted before ${action} had a result`);
    const run = actionRunsOf(live).find(({ request }) => request === id);
    if (run === undefined) return fail(`somebody has removed the request for ${action}, so its result is unknown`);
    if (run.state === "Succeeded") return succeed(`${action} succeeded`);
    const fact = `${action} is ${run.state.toLowerCase()}: ${run.message}`;
    if (hasEnded(run)) {
      const output = formatTerminations(await terminationsOfAction(live, action, client, signal), "");
      const again = { label: "To run it again", text: `slipway kinds run ${instanceArguments(ref, action)}` };
      const { causes, steps } = causesAndSteps([printable(run.message ?? "")], [again]);
      const what = printable(`${formatReference(ref)}: ${action} ${run.state.toLowerCase()}`);
      const failure = {
        what,
        causes: [...causes, output.map((each) => each.trimStart()).join("\n")].filter(Boolean),
        steps,
      };
      host.stderr.write(`error: ${formatFailure(failure)}\n`);
      return exitCodes.failure;
    }
    if (isLate()) return fail(`timed out. ${stands} At present, ${fact}`);
    if (fact !== said) host.stderr.write(line(fact));
    said = fact;
  }
}

/** Whether the status is still the default that a kind's CRD gives it. */
function isNew(instance: KubernetesObject): boolean {
  return !isInstance(instance) && numberAt(instance, "status", "observedGeneration") === -1;
}

function findObstacle(instance: KubernetesObject, action: string): string | undefined {
  if (!isInstance(instance)) return "it has no actions, because it is not an instance of a kind written in TypeScript";
  if (instance.metadata.deletionTimestamp !== undefined) return "it is being deleted";
  const offered = offeredActionsOf(instance);
  // A spec that has not been rendered yet may offer more, which the controller then decides.
  const isRendered = numberAt(instance, "status", "reconciled", "generation") === instance.metadata.generation;
  const isStuck =
    offered.length > 0 && numberAt(instance, "status", "observedGeneration") === instance.metadata.generation;
  if (offered.includes(action) || !(isRendered || isStuck)) return undefined;
  return `it has no action ${JSON.stringify(action)}. It offers ${offered.join(", ") || "none"}.`;
}
