/** Recognizing and watching KindDefinitions. */

import {
  type GroupVersionKind,
  type JsonObject,
  type KubeClient,
  type KubernetesObject,
  parseApiVersion,
  textAt,
} from "@slipway/objects";
import { definitionStatusOf } from "../definition/definition-status.ts";
import { type KindDefinition, kindDefinitionKind } from "../definition/kind-definition.ts";
import { watchUntil } from "./watch-until.ts";

export function isKindDefinition(object: JsonObject): object is KindDefinition {
  const { group, kind } = kindDefinitionKind;
  return object.kind === kind && parseApiVersion(textAt(object, "apiVersion")).group === group;
}

/** The kind of the instances, in a version that is served. That of a refused definition may not be. */
export async function instanceKindOf(
  { spec: { group, version, kind } }: KindDefinition,
  client: KubeClient,
  signal: AbortSignal,
): Promise<GroupVersionKind> {
  const served = (await client.kinds({ signal, refresh: true })).filter(
    (each) => each.group === group && each.kind === kind,
  );
  return { group, kind, version: (served.find((each) => each.version === version) ?? served[0])?.version ?? version };
}

export async function listInstances(
  definition: KindDefinition,
  { client, signal }: { readonly client: KubeClient; readonly signal: AbortSignal },
): Promise<readonly KubernetesObject[]> {
  return (await client.list(await instanceKindOf(definition, client, signal), { signal })).items;
}

/** {@link watchUntil} for one definition, which is `undefined` once it is gone. */
export function watchDefinition<Result>(
  name: string,
  client: KubeClient,
  signal: AbortSignal,
  decide: (definition: KindDefinition | undefined) => Result | undefined,
): Promise<Result> {
  const selection = { fieldSelector: `metadata.name=${name}`, signal };
  return watchUntil(client, kindDefinitionKind, selection, (all) =>
    decide(all.get(name) as KindDefinition | undefined),
  );
}

/** Makes one line without control characters of a text from the cluster, which must not be able to control the terminal. */
export function printable(text: string): string {
  return text.replace(/\s*\n\s*/g, " ").replace(/[\p{Cc}\p{Zl}\p{Zp}]/gu, " ");
}

/** Resolves once the controller has reported on the latest change of each of these definitions. */
export async function whenDefinitionsSeen(
  names: readonly string[],
  client: KubeClient,
  signal: AbortSignal,
): Promise<true> {
  for (const name of names)
    await watchDefinition(
      name,
      client,
      signal,
      (found) => definitionStatusOf(found).observedGeneration === found?.metadata.generation || undefined,
    );
  return true;
}
