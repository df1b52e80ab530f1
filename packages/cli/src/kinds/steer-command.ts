/** `slipway kinds undo`, `slipway kinds resume`, and the part of `slipway rollback` that concerns kinds. */
import { hasReason } from "@slipway/controller";
import { connect } from "@slipway/deploy/node";
import { resumeRollout, undoRollout, withdrawnOf } from "@slipway/kinds/controller";
import { isPaused, type KindDefinition, kindDefinitionKind } from "@slipway/kinds/definitions";
import {
  type Compiled,
  conditionOf,
  isJsonObject,
  type KubeClient,
  type KubernetesObject,
  SlipwayError,
  textAt,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { type ExitCode, exitCodes } from "../exit-codes.ts";
import type { CliHost } from "../host.ts";
import { type ConnectionFlags, connectOptions } from "../launch/flags.ts";
import { assertKindsServed, type Waiting, whileControllerRuns } from "./await-controller.ts";
import { instanceKindOf, isKindDefinition, printable } from "./definition-state.ts";
import { followRollout } from "./follow-rollout.ts";
import { countInstances, listSome } from "./format-preview.ts";
import { keyOf, watchUntil } from "./watch-until.ts";

export interface SteerFlags extends ConnectionFlags {
  readonly wait: boolean;
  readonly timeout: number;
  readonly skip?: readonly string[];
}

export async function undoKind(name: string, flags: SteerFlags, host: CliHost): Promise<ExitCode> {
  await using client = await connect(connectOptions(flags, host));
  const signal = host.interrupted;
  const definition = await findDefinition(name, client, signal);
  const { kind } = definition.spec;
  const { items } = await client.list(instanceKindOf(definition), { signal });
  const { withdrawn, restored } = await retrying(name, client, signal, (found) =>
    undoRollout(found, client, { signal }),
  );
  host.stdout.write(`${kind}: revision ${withdrawn} is withdrawn, and its instances return to ${restored}\n`);
  if (withdrawnOf(definition).includes(withdrawn)) {
    const remedy = "Undo goes back only one step; to go further, apply the older code.";
    host.stderr.write(`warning: that revision was already withdrawn. ${remedy}\n`);
  }
  if (!flags.wait) return exitCodes.success;
  const moved = items.filter((instance) => revisionOf(instance) === withdrawn);
  const failure = await followReturn(definition, withdrawn, moved, { client, host, timeoutMs: flags.timeout * 1000 });
  return report(kind, failure, host);
}

/**
 * A rollout does not wait for instances that were broken before it, but those are what a rollback is for. Call this before
 * the rollback, and the function that it returns afterwards.
 */
export async function prepareReturn(
  compiled: readonly Compiled[],
  client: KubeClient,
  host: CliHost,
): Promise<(timeoutMs: number) => Promise<ExitCode>> {
  const signal = host.interrupted;
  const objects = compiled.map(({ value }) => value.toJSON()).filter(isJsonObject);
  const kinds: { definition: KindDefinition; left: string; moved: readonly KubernetesObject[] }[] = [];
  for (const definition of objects.filter(isKindDefinition)) {
    const present = await client.get(refOf(definition), { signal });
    const left = textAt(present, "status", "revision");
    if (left === "") continue;
    const { items } = await client.list(instanceKindOf(present as KindDefinition), { signal });
    kinds.push({ definition, left, moved: items.filter((instance) => revisionOf(instance) === left) });
  }
  return async (timeoutMs) => {
    let exitCode: ExitCode = exitCodes.success;
    for (const { definition, left, moved } of kinds) {
      if (textAt(await client.get(refOf(definition), { signal }), "status", "revision") === left) continue;
      const failure = await followReturn(definition, left, moved, { client, host, timeoutMs });
      if (failure !== undefined) exitCode = report(definition.spec.kind, failure, host);
    }
    return exitCode;
  };
}

export async function resumeKind(name: string, flags: SteerFlags, host: CliHost): Promise<ExitCode> {
  await using client = await connect(connectOptions(flags, host));
  const [signal, { skip = [] }] = [host.interrupted, flags];
  const definition = await findDefinition(name, client, signal);
  const { kind } = definition.spec;
  if (skip.length > 0) {
    const known = (await client.listMetadata(instanceKindOf(definition), { signal })).items.map(keyOf);
    const unknown = skip.find((key) => !known.includes(key));
    if (unknown !== undefined) {
      const fact = `there is no such ${kind}. The instances are: ${listSome(known) || "none"}.`;
      throw new SlipwayError(`--skip ${unknown}: ${fact}`, { code: "USAGE" });
    }
  }
  await retrying(name, client, signal, (found) => resumeRollout(found, client, { skip, signal }));
  const without = skip.length === 0 ? "" : ` without ${listSome(skip)}`;
  host.stdout.write(`${kind}: the rollout of revision ${revisionOf(definition)} goes on${without}\n`);
  if (!flags.wait) return exitCodes.success;
  return report(kind, await followRollout(definition, { client, host, timeoutMs: flags.timeout * 1000 }), host);
}

function report(kind: string, failure: string | undefined, { stderr }: CliHost): ExitCode {
  if (failure === undefined) return exitCodes.success;
  stderr.write(`error: ${printable(`${kind}: ${failure}`)}\n`);
  return exitCodes.failure;
}

function revisionOf(object: KubernetesObject): string {
  return textAt(object, "status", "revision");
}

/** @param name the kind or its plural, with or without the group */
async function findDefinition(name: string, client: KubeClient, signal: AbortSignal): Promise<KindDefinition> {
  await assertKindsServed(client, signal);
  const all = (await client.list(kindDefinitionKind, { signal })).items as readonly KindDefinition[];
  const found = all.filter(({ spec: { kind, plural, group } }) =>
    [kind.toLowerCase(), plural].some((word) => [word, `${word}.${group}`].includes(name.toLowerCase())),
  );
  if (found.length === 1) return found[0] as KindDefinition;
  const names = (found.length > 0 ? found : all).map(({ spec }) => `${spec.kind}.${spec.group}`).join(", ");
  const fact =
    found.length > 0 ? "names several kinds. Choose one" : "is not a kind written in TypeScript. The cluster has";
  throw new SlipwayError(`"${name}" ${fact}: ${printable(names) || "none"}.`, { code: "USAGE" });
}

/** The controller writes the definition's status at any moment. */
async function retrying<Result>(
  name: string,
  client: KubeClient,
  signal: AbortSignal,
  change: (definition: KindDefinition) => Promise<Result>,
): Promise<Result> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await change(await findDefinition(name, client, signal));
    } catch (error) {
      if (attempt === 20 || !hasReason(error, "Conflict")) throw error;
    }
  }
}

/** Waits until no instance runs the withdrawn revision and those that did are ready. Returns why not, if they are not. */
async function followReturn(
  definition: KindDefinition,
  withdrawn: string,
  moved: readonly KubernetesObject[],
  waiting: Waiting,
): Promise<string | undefined> {
  const { client, host } = waiting;
  const returning = new Set(moved.map(keyOf));
  let pending: KubernetesObject[] = [];
  const decide = (instances: ReadonlyMap<string, KubernetesObject>): true | undefined => {
    const active = [...instances.values()].filter((each) => !isPaused(each) && !each.metadata.deletionTimestamp);
    for (const each of active) if (revisionOf(each) === withdrawn) returning.add(keyOf(each));
    pending = active.filter(
      (each) => returning.has(keyOf(each)) && (revisionOf(each) === withdrawn || !holds(each, "Ready")),
    );
    return pending.every((each) => revisionOf(each) !== withdrawn && holds(each, "Stalled")) || undefined;
  };
  const hasEnded = await whileControllerRuns(waiting, (signal) =>
    watchUntil(client, instanceKindOf(definition), { signal }, decide),
  );
  if (hasEnded && pending.length === 0) {
    host.stderr.write(`${definition.spec.kind}: ${countInstances(returning.size)} returned\n`);
    return undefined;
  }
  const causes = pending.map((each) => `${keyOf(each)} (${textAt(conditionOf(each, "Ready"), "message")})`);
  return `${hasEnded ? "not ready with the earlier code either" : "timed out waiting for"}: ${listSome(causes)}`;
}

function holds(instance: KubernetesObject, type: string): boolean {
  return conditionOf(instance, type)?.status === "True";
}
