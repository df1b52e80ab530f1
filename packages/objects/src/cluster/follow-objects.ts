import type { GroupVersionKind } from "../meta/gvk.ts";
import type { KubernetesObject } from "../meta/object.ts";
import { pause } from "./abort-scope.ts";
import type { KubeClient, ObjectSelection } from "./kube-client.ts";
import { isCacheBehind, isExpired } from "./watch-errors.ts";

export interface ObjectFollower {
  /** Called for a new or changed object. After a lost watch, it may also be called for unchanged ones. */
  changed(object: KubernetesObject): void;
  /** @param object its last state that was seen */
  deleted(object: KubernetesObject): void;
  /** Called once all existing objects have been delivered, and again after each lost watch. @default no callback */
  complete?(): void;
  /** Called before each watch is opened. It delivers all objects anew, after a restore of etcd with lower versions. @default no callback */
  listing?(): void;
  /** Called just before `complete`, with the version of the list. @default no callback */
  listed?(resourceVersion: string): void;
}

export interface FollowOptions {
  readonly signal: AbortSignal;
  /** Called with the error when a watch fails, before the next one is opened. */
  readonly onError: (error: unknown) => void;
  /** The pause after a watch that has failed, in milliseconds. It grows up to eightfold while they keep failing. @default 1_000 */
  readonly retryMs?: number | undefined;
  /** @default all objects of the kind */
  readonly selection?: Omit<ObjectSelection, "signal"> | undefined;
  /** Replaces each object before it is kept or reported, for example by a smaller one. @default none */
  readonly transform?: ((object: KubernetesObject) => KubernetesObject) | undefined;
}

/** With the pauses between them, these give a watch cache about a minute to catch up before that counts as a failure. */
const triesWhileBehind = 8;

/** Reports all objects of a kind, and then each change. Resolves when the signal aborts. */
export async function followObjects(
  client: Pick<KubeClient, "watch">,
  kind: GroupVersionKind,
  follower: ObjectFollower,
  { signal, onError, retryMs = 1_000, selection, transform = (object) => object }: FollowOptions,
): Promise<void> {
  const known = new Map<string, KubernetesObject>();
  let failures = 0;
  let briefWatches = 0;
  while (!signal.aborted) {
    const openedMs = Date.now();
    let pauseMs: number;
    try {
      follower.listing?.();
      const events = client.watch(kind, { ...selection, signal, sendInitialEvents: true });
      await followWatch(events, follower, known, transform, () => {
        failures = 0;
      });
      // A server ends a watch when its CRD changes. The next one opens at once, unless they keep ending right away.
      briefWatches = Date.now() - openedMs < retryMs ? briefWatches + 1 : 0;
      pauseMs = Math.min(2 ** briefWatches - 1, retryMs);
    } catch (error) {
      failures = isExpired(error) ? 0 : failures + 1;
      const passes = isExpired(error) || (isCacheBehind(error) && failures <= triesWhileBehind);
      if (!signal.aborted && !passes) onError(error);
      pauseMs = retryMs * Math.min(2 ** Math.max(failures - 1, 0), 8);
    }
    if (!signal.aborted) await pause(pauseMs, signal);
  }
}

async function followWatch(
  events: ReturnType<KubeClient["watch"]>,
  follower: ObjectFollower,
  known: Map<string, KubernetesObject>,
  transform: (object: KubernetesObject) => KubernetesObject,
  onSynced: () => void,
): Promise<void> {
  const missing = new Set(known.keys());
  for await (const event of events) {
    if (event.type === "BOOKMARK") {
      if (!event.initialEventsEnd) continue;
      for (const key of missing) {
        const gone = known.get(key);
        known.delete(key);
        if (gone !== undefined) follower.deleted(gone);
      }
      missing.clear();
      onSynced();
      follower.listed?.(event.resourceVersion);
      follower.complete?.();
      continue;
    }
    const object = transform(event.object);
    const { namespace = "", name } = object.metadata;
    const key = [namespace, name].join("/"); // a template would keep its parts, and take twice the memory
    missing.delete(key);
    if (event.type === "DELETED") {
      known.delete(key);
      follower.deleted(object);
    } else {
      known.set(key, object);
      follower.changed(object);
    }
  }
}
