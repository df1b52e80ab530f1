import { hasReason } from "@slipway/controller";
import { type KubeClient, SlipwayError } from "@slipway/objects";
import { type KindDefinition, kindDefinitionKind } from "../definition/kind-definition.ts";
import { isNameOf } from "../definition/names.ts";
import { releaseOf } from "../release/decide/grouping.ts";
import { kindsLinkedWith } from "../release/stored/links.ts";
import { assertKindsServed } from "./await-controller.ts";
import { printable } from "./definitions.ts";

/** Finds the definition that a user means by a kind or its plural, with or without the group. */
export async function findDefinition(name: string, client: KubeClient, signal: AbortSignal): Promise<KindDefinition> {
  return (await findRelease(name, {}, client, signal)).definition;
}

/** What a command acts on. */
export interface CommandScope {
  /** Whether the command acts on all revisions that went out with the kind's latest. @default false */
  readonly release?: boolean | undefined;
}

interface FoundRelease {
  readonly definition: KindDefinition;
  /** The kinds that are linked to the definition by nesting. Here and in `release`, each comes after those that it nests. */
  readonly linked: readonly KindDefinition[];
  readonly release: readonly KindDefinition[];
}

export async function findRelease(
  name: string,
  { release }: CommandScope,
  client: KubeClient,
  signal: AbortSignal,
): Promise<FoundRelease> {
  await assertKindsServed(client, signal);
  const all = (await client.list(kindDefinitionKind, { signal })).items as readonly KindDefinition[];
  const definition = pick(name, all);
  const linked = kindsLinkedWith(definition, all);
  return { definition, linked, release: release ? releaseOf(definition, linked) : [definition] };
}

function pick(name: string, all: readonly KindDefinition[]): KindDefinition {
  const found = all.filter(({ spec }) => isNameOf(spec, name));
  if (found.length === 1) return found[0] as KindDefinition;
  const names = (found.length > 0 ? found : all).map(({ spec }) => `${spec.kind}.${spec.group}`).join(", ");
  const fact =
    found.length > 0 ? "names several kinds. Choose one" : "is not a kind written in TypeScript. The cluster has";
  throw new SlipwayError(`"${name}" ${fact}: ${printable(names) || "none"}.`, { code: "USAGE" });
}

/** Reads a definition and changes it, again after a conflict, because the controller writes its status at any moment. */
export async function changeDefinition<Result>(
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
