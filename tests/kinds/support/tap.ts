import type { KubeClient, KubernetesObject, ObjectRef } from "@slipway/objects";

/** Watches what a client does, and can cut it off as the death of its process would. */
export interface Tap {
  readonly client: KubeClient;
  /** `apply Deployment/shop`, without dry runs. */
  readonly writes: string[];
  /** Everything but watches and discovery. */
  requests: number;
  /** Each of those, such as `get Service` or `apply Deployment, dry run`. */
  readonly sent: string[];
  /** The size of the objects that it has read, as JSON. */
  receivedBytes: number;
  /** The number of writes after which no request gets through. The answer to the last one is lost. */
  diesAfter: number;
  readonly isDead: boolean;
}

export function tap(inner: KubeClient): Tap {
  const alive = () => {
    if (state.isDead) throw new Error("killed");
  };
  const received = <T>(answer: T): T => {
    state.receivedBytes += JSON.stringify(answer ?? null).length;
    return answer;
  };
  const wrap = (client: KubeClient): KubeClient => {
    const request = (verb: "get" | "list" | "listMetadata" | "create" | "update" | "apply" | "patch" | "delete") =>
      (async (target: KubernetesObject & ObjectRef, ...rest: { dryRun?: boolean }[]) => {
        alive();
        state.requests += 1;
        state.sent.push(
          [`${verb} ${target.kind}`, target.subresource, rest.at(-1)?.dryRun && "dry run"].filter(Boolean).join(", "),
        );
        if (!/^(get|list)/.test(verb) && !rest.at(-1)?.dryRun) {
          state.writes.push(
            [`${verb} ${target.kind}`, target.name ?? target.metadata.name, target.subresource]
              .filter(Boolean)
              .join("/"),
          );
        }
        // The last write arrives, even if the test ends the controller while a slow server is still working on it.
        if (state.isDead) rest = rest.map((each) => (each && "signal" in each ? { ...each, signal: undefined } : each));
        const answer = await (client[verb] as (...args: unknown[]) => Promise<unknown>)(target, ...rest);
        alive();
        return received(answer);
      }) as never;
    return {
      as: (user) => wrap(client.as(user)),
      kinds: (options) => client.kinds(options),
      async *watch(kind, options) {
        for await (const event of client.watch(kind, options)) if (!state.isDead) yield received(event);
      },
      get: request("get"),
      list: request("list"),
      listMetadata: request("listMetadata"),
      create: request("create"),
      update: request("update"),
      apply: request("apply"),
      patch: request("patch"),
      delete: request("delete"),
    };
  };
  const state: Tap = {
    client: wrap(inner),
    writes: [],
    requests: 0,
    sent: [],
    receivedBytes: 0,
    diesAfter: Number.POSITIVE_INFINITY,
    get isDead() {
      return this.writes.length >= this.diesAfter;
    },
  };
  return state;
}
