import type { JsonObject, KubernetesObject } from "@slipway/objects";
import type { StandIn } from "../author/stand-in.ts";

interface Reaction {
  readonly status: JsonObject | undefined;
  readonly objects: readonly KubernetesObject[];
}

/** Asks a stand-in what its operator would make of an object. New objects get that object's namespace, unless they name one. */
export async function reactionOf({ react }: StandIn, live: KubernetesObject, now: string): Promise<Reaction> {
  const returned = await react(structuredClone(live) as never, { now });
  // The way through JSON drops what is undefined.
  const { status, objects = [] }: Partial<Reaction> = JSON.parse(JSON.stringify(returned ?? {}));
  const { namespace } = live.metadata;
  return { status, objects: objects.map((each) => ({ ...each, metadata: { namespace, ...each.metadata } })) };
}
