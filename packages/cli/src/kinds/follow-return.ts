import { isPaused, type KindDefinition } from "@slipway/kinds/definitions";
import {
  type Compiled,
  conditionOf,
  isJsonObject,
  type KubeClient,
  type KubernetesObject,
  textAt,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { type ExitCode, exitCodes } from "../exit-codes.ts";
import type { CliHost } from "../host.ts";
import { type Waiting, whileControllerRuns } from "./await-controller.ts";
import { instanceKindOf, isKindDefinition, printable } from "./definition-state.ts";
import { countInstances, listSome } from "./format-preview.ts";
import { keyOf, watchUntil } from "./watch-until.ts";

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

/** Waits until no instance runs the withdrawn revision and those that did are ready. Returns why not, if they are not. */
export async function followReturn(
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

export function report(kind: string, failure: string | undefined, { stderr }: CliHost): ExitCode {
  if (failure === undefined) return exitCodes.success;
  stderr.write(`error: ${printable(`${kind}: ${failure}`)}\n`);
  return exitCodes.failure;
}

export function revisionOf(object: KubernetesObject): string {
  return textAt(object, "status", "revision");
}
