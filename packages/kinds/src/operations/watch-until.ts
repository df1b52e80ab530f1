import {
  ApiStatusError,
  type GroupVersionKind,
  type KubeClient,
  type KubernetesObject,
  type ObjectSelection,
} from "@slipway/objects";
import { abortScope, followObjects } from "@slipway/objects/cluster";
import { formatKey } from "../definition/names.ts";

/** The key by which rollouts name an instance: `shop/web`, or `web` if it is cluster-scoped. */
export function instanceKeyOf({ metadata }: KubernetesObject): string {
  return formatKey(metadata);
}

/**
 * Calls `decide` with the selected objects, by {@link instanceKeyOf}, at first and after each change, until it returns
 * a result. A lost watch is reopened. Rejects if it is forbidden, or with the signal's reason.
 */
export async function watchUntil<Result>(
  client: KubeClient,
  kind: GroupVersionKind,
  { signal: outer, ...selection }: ObjectSelection,
  decide: (objects: ReadonlyMap<string, KubernetesObject>) => Result | undefined,
): Promise<Result> {
  const { signal, end } = abortScope(outer);
  const objects = new Map<string, KubernetesObject>();
  let [result, refusal, isComplete]: [Result | undefined, unknown, boolean] = [undefined, undefined, false];
  const look = (): void => {
    if (isComplete) result ??= decide(objects);
    if (result !== undefined) end();
  };
  const follower = {
    changed(object: KubernetesObject) {
      objects.set(instanceKeyOf(object), object);
      look();
    },
    deleted(object: KubernetesObject) {
      objects.delete(instanceKeyOf(object));
      look();
    },
    complete() {
      isComplete = true;
      look();
    },
  };
  const onError = (error: unknown): void => {
    if (!ApiStatusError.isApiStatusError(error) || ![401, 403].includes(error.status.code)) return;
    refusal = error;
    end();
  };
  await followObjects(client, kind, follower, { signal, selection, onError });
  if (result === undefined) throw refusal ?? signal.reason;
  return result;
}
