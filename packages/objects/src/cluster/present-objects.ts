import type { GroupVersionKind } from "../meta/gvk.ts";
import type { KubernetesObject } from "../meta/object.ts";
import { byCodeUnit } from "../util/order.ts";
import { type FollowOptions, followObjects, type ObjectFollower } from "./follow-objects.ts";
import type { KubeClient } from "./kube-client.ts";
import { isKindAbsent } from "./watch-errors.ts";

/**
 * Returns all objects of a cluster-scoped kind, sorted by name. The array stays the same until an object changes, so it
 * can be used as a cache key.
 */
export type PresentObjects = () => Promise<readonly KubernetesObject[]>;

/**
 * Follows the objects from first use. Changes are visible immediately in process, and after a short delay over a
 * network. A kind that is not served has no objects. After any other failure of the first read, callers keep waiting.
 */
export function presentObjects(
  client: Pick<KubeClient, "follow" | "watch">,
  kind: GroupVersionKind,
  options: FollowOptions,
): PresentObjects {
  const objects = new Map<string, KubernetesObject>();
  let present: readonly KubernetesObject[] | undefined;
  let filling: Promise<void> | undefined;
  const follower: ObjectFollower = {
    changed(object) {
      present = undefined;
      objects.set(object.metadata.name ?? "", object);
    },
    deleted(object) {
      present = undefined;
      objects.delete(object.metadata.name ?? "");
    },
  };
  const fill = (): Promise<void> =>
    client.follow === undefined
      ? fillByWatch(client, kind, follower, options)
      : fillByFollowing(client.follow, kind, follower);
  return async () => {
    filling ??= fill().catch((error: unknown) => {
      filling = undefined;
      throw error;
    });
    await filling;
    present ??= [...objects].sort(([a], [b]) => byCodeUnit(a, b)).map(([, object]) => object);
    return present;
  };
}

async function fillByFollowing(
  follow: NonNullable<KubeClient["follow"]>,
  kind: GroupVersionKind,
  follower: ObjectFollower,
): Promise<void> {
  const early: (() => void)[] = [];
  let isFilled = false;
  const followed = await follow(kind, ({ object, before }) => {
    const tell = (): void => {
      if (object !== undefined) follower.changed(object);
      else if (before !== undefined) follower.deleted(before);
    };
    if (isFilled) tell();
    else early.push(tell);
  });
  for (const object of followed.objects) follower.changed(object);
  for (const tell of early) tell();
  isFilled = true;
}

function fillByWatch(
  client: Pick<KubeClient, "watch">,
  kind: GroupVersionKind,
  follower: ObjectFollower,
  options: FollowOptions,
): Promise<void> {
  return new Promise((resolve) => {
    const onError = (error: unknown): void => (isKindAbsent(error) ? resolve() : options.onError(error));
    void followObjects(client, kind, { ...follower, complete: resolve }, { ...options, onError });
  });
}
