import {
  formatGroupKind,
  formatObjectKey,
  type KubernetesObject,
  type ObjectKey,
  type ObjectRef,
} from "@slipway/objects";
import { groupBy, hasStatusCode, keyOf } from "@slipway/objects/facts";
import { MANY_NAMESPACES } from "../live/survey.ts";
import { mapBounded } from "../live/timing.ts";
import type { RunContext } from "./run-context.ts";

export interface FollowOptions extends Pick<RunContext, "client" | "host" | "concurrency"> {
  readonly signal: AbortSignal;
  /** Receives each state of an object; `undefined` means that it does not exist. Other objects may be reported too. */
  readonly onState: (key: ObjectKey, object: KubernetesObject | undefined) => void;
}

type Refs = readonly [ObjectRef, ...ObjectRef[]];

/** In milliseconds: the pause before a watch is resumed, and the interval for kinds that cannot be watched. */
const intervals = { resume: 1_000, poll: 2_000 } as const;

/** Reports the states of `refs` until the signal aborts, with one watch for each kind and namespace. Never rejects. */
export async function follow(refs: readonly ObjectRef[], options: FollowOptions): Promise<void> {
  const followKind = async (ofKind: Refs): Promise<void> => {
    const byNamespace = groupBy(ofKind, ({ namespace }) => namespace);
    if (byNamespace.size > MANY_NAMESPACES) await watchUntilRefused(ofKind, "", options);
    await Promise.all(
      Array.from(byNamespace, async ([namespace, some]) => {
        await watchUntilRefused(some, namespace, options);
        await poll(some, options);
      }),
    );
  };
  await Promise.all(Array.from(groupBy(refs, formatGroupKind).values(), followKind));
}

async function watchUntilRefused(refs: Refs, namespace: string, options: FollowOptions): Promise<void> {
  const { client, host, signal, onState } = options;
  let resourceVersion: string | undefined;
  while (!signal.aborted) {
    try {
      resourceVersion ??= await list(refs, namespace, options);
      signal.throwIfAborted();
      for await (const event of client.watch(refs[0], { namespace, resourceVersion, signal })) {
        resourceVersion = event.type === "BOOKMARK" ? event.resourceVersion : event.object.metadata.resourceVersion;
        if (event.type === "BOOKMARK") continue;
        onState(keyOf(event.object), event.object); // a deletion carries the last state
        if (event.type === "DELETED") onState(keyOf(event.object), undefined);
      }
    } catch (error) {
      if (hasStatusCode(error, 403, 405)) return;
      if (hasStatusCode(error, 410)) resourceVersion = undefined;
    }
    await host.sleep(intervals.resume * (0.5 + host.random()), signal).catch(() => {});
  }
}

/** @returns the resourceVersion to watch from */
async function list(refs: Refs, namespace: string, { client, signal, onState }: FollowOptions): Promise<string> {
  const { items, resourceVersion } = await client.list(refs[0], { namespace, signal });
  const byKey = new Map(items.map((object) => [keyOf(object), object]));
  for (const ref of refs) {
    const key = formatObjectKey(ref);
    // An aggregated server may list from a cache that does not have a new object yet.
    onState(key, byKey.get(key) ?? (await client.get(ref, { signal })));
  }
  return resourceVersion;
}

async function poll(refs: Refs, { client, host, concurrency, signal, onState }: FollowOptions): Promise<void> {
  const read = async (ref: ObjectRef): Promise<void> =>
    onState(formatObjectKey(ref), await client.get(ref, { signal }));
  while (!signal.aborted) {
    await mapBounded(refs, concurrency, (ref) => read(ref).catch(() => {})); // the next round tries again
    await host.sleep(intervals.poll, signal).catch(() => {});
  }
}
