/** What `slipway delete` does first when a set has KindDefinitions, so that their rights are removed last. */

import { hasReason } from "@slipway/controller";
import type { Removal } from "@slipway/deploy";
import { formatReference, type KubeClient, SlipwayError } from "@slipway/objects";
import { isKindAbsent, refOf } from "@slipway/objects/cluster";
import { type KindDefinition, kindDefinitionKind } from "../definition/kind-definition.ts";
import { countInstances, listSome } from "../definition/names.ts";
import { stateOf } from "../release/stored/report.ts";
import { type WaitOptions, whileControllerRuns } from "./await-controller.ts";
import { instanceKindOf, printable, watchDefinition } from "./definitions.ts";
import { instanceKeyOf, watchUntil } from "./watch-until.ts";

/**
 * Names the instances that hold up the deletion. The function that it returns waits until the user has deleted them, and only
 * then deletes the definitions, because that cannot be taken back. It resolves to their number.
 */
export async function prepareKindDeletion(
  removals: readonly Removal[],
  options: Omit<WaitOptions, "timeoutMs">,
): Promise<(timeoutMs: number) => Promise<number>> {
  const { client, signal, onProgress } = options;
  const definitions: KindDefinition[] = [];
  for (const { action, ref } of removals) {
    if (action !== "delete" || ref.group !== kindDefinitionKind.group) continue;
    const definition = (await client.get(ref, { signal })) as KindDefinition | undefined;
    if (definition === undefined) continue;
    definitions.push(definition);
    const names = await listInstances(definition, client, signal);
    if (names?.length === 0) continue;
    const fact =
      names === undefined
        ? "may have instances that you are not allowed to list. If so, its deletion waits until they are gone"
        : `has ${countInstances(names.length)}, and is deleted only once you have deleted them: ${listSome(names)}`;
    onProgress(`${definition.spec.kind} ${fact}`);
  }
  return async (timeoutMs) => {
    const deadlineMs = performance.now() + timeoutMs;
    const remaining = (): WaitOptions => ({ ...options, timeoutMs: deadlineMs - performance.now() });
    for (const definition of definitions) await awaitNoInstances(definition, remaining());
    for (const definition of definitions) {
      await client.delete(refOf(definition), { preconditions: { uid: definition.metadata.uid }, signal });
    }
    for (const definition of definitions) await awaitDeletion(definition, remaining());
    return definitions.length;
  };
}

/** The keys of a kind's instances, or `undefined` if the user may not list them. */
async function listInstances(
  definition: KindDefinition,
  client: KubeClient,
  signal: AbortSignal,
): Promise<readonly string[] | undefined> {
  try {
    return (await client.listMetadata(await instanceKindOf(definition, client, signal), { signal })).items.map(
      instanceKeyOf,
    );
  } catch (error) {
    if (isKindAbsent(error)) return [];
    if (hasReason(error, "Forbidden")) return undefined;
    throw error;
  }
}

async function awaitNoInstances(definition: KindDefinition, options: WaitOptions): Promise<void> {
  const { client } = options;
  // Again, because somebody may have ordered one while the question was open.
  let names = (await listInstances(definition, client, options.signal)) ?? [];
  if (names.length === 0) return;
  const withoutController = "no controller is running to remove the instances, so nothing was deleted";
  const kind = await instanceKindOf(definition, client, options.signal);
  const areGone = await whileControllerRuns({ ...options, withoutController }, (signal) =>
    watchUntil(client, kind, { signal }, (instances) => {
      names = [...instances.keys()];
      return names.length === 0 || undefined;
    }),
  );
  if (areGone) return;
  const fact = `timed out: it still has instances: ${printable(listSome(names))}`;
  const remedy =
    "Nothing was deleted. Run this command again once they are gone. Deleting an instance can lose its data.";
  throw new SlipwayError(`${formatReference(refOf(definition))}: ${fact}. ${remedy}`, { code: "KIND_IN_USE" });
}

async function awaitDeletion(gone: KindDefinition, options: WaitOptions): Promise<void> {
  const { client, onProgress } = options;
  const title = formatReference(refOf(gone));
  let last = "";
  const isGone = await whileControllerRuns(options, (signal) =>
    watchDefinition(gone.metadata.name ?? "", client, signal, (definition) => {
      if (definition === undefined) return true;
      const { state, message } = stateOf(definition);
      if (state === "unseen" || state === "ready" || message === last) return undefined;
      last = message;
      onProgress(`${title}: ${message}`);
      return undefined;
    }),
  );
  if (isGone) return onProgress(`${title}: deleted`);
  const fact = printable(last) || "the controller has not finished the deletion. Check it with slipway doctor";
  const remedy = "The kind keeps its rights until it is gone. Then run this command again.";
  throw new SlipwayError(`${title}: timed out: ${fact}. ${remedy}`, { code: "KIND_IN_USE" });
}
