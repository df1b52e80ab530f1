import {
  type GroupVersionKind,
  type KubeClient,
  type KubernetesObject,
  type ObjectRef,
  parseApiVersion,
  type RequestOptions,
} from "@slipway/objects";
import { pause } from "@slipway/objects/cluster";
import { scopedWatch } from "../generic/request/scoped-watch.ts";
import type { Disturbances } from "./disturbances.ts";

type Place = GroupVersionKind & Partial<Pick<ObjectRef, "namespace" | "name" | "subresource">>;

/**
 * An in-process client whose calls meet the same disturbances as the requests that they stand for.
 *
 * @param pluralOf the name of a kind in URLs
 */
export function disturbedClient(
  client: KubeClient,
  disturbances: Pick<Disturbances, "meet">,
  pluralOf: (kind: GroupVersionKind) => string,
): KubeClient {
  const pathOf = (place: Place): string => {
    const { group, version, namespace, name, subresource } = place;
    const root = group === "" ? ["api"] : ["apis", group];
    const parts = [...root, version, namespace && `namespaces/${namespace}`, pluralOf(place), name, subresource];
    return `/${parts.filter(Boolean).join("/")}`;
  };
  const watchUrl = (place: Place): string => `${pathOf(place)}?watch=true`;
  const send = async <Result>(
    method: string,
    url: string,
    options: RequestOptions | undefined,
    call: () => Promise<Result>,
  ): Promise<Result> => {
    const delayMs = disturbances.meet(method, url);
    if (delayMs > 0) await pause(delayMs, options?.signal ?? new AbortController().signal);
    return call();
  };
  const collectionOf = ({ apiVersion, kind, metadata }: KubernetesObject): string =>
    pathOf({ ...parseApiVersion(apiVersion), kind, namespace: metadata.namespace ?? "" });
  const listed = ({ group, version, kind }: GroupVersionKind, namespace = ""): Place => ({
    group,
    version,
    kind,
    namespace,
  });
  const { follow } = client;
  return {
    as: (user) => disturbedClient(client.as(user), disturbances, pluralOf),
    kinds: (options) => send("GET", "/apis", options, () => client.kinds(options)),
    get: (ref, options) => send("GET", pathOf(ref), options, () => client.get(ref, options)),
    list: (kind, options) =>
      send("GET", pathOf(listed(kind, options?.namespace)), options, () => client.list(kind, options)),
    listMetadata: (kind, options) =>
      send("GET", pathOf(listed(kind, options?.namespace)), options, () => client.listMetadata(kind, options)),
    create: async (object, options) =>
      send("POST", collectionOf(object), options, () => client.create(object, options)),
    update: async (object, options) =>
      send("PUT", `${collectionOf(object)}/${object.metadata.name}`, options, () => client.update(object, options)),
    async apply(object, options) {
      const url = [collectionOf(object), object.metadata.name, options.subresource].filter(Boolean).join("/");
      return send("PATCH", url, options, () => client.apply(object, options));
    },
    patch: (ref, operations, options) =>
      send("PATCH", pathOf(ref), options, () => client.patch(ref, operations, options)),
    delete: (ref, options) => send("DELETE", pathOf(ref), options, () => client.delete(ref, options)),
    watch: (kind, options) =>
      scopedWatch(options?.signal, async function* ({ signal, end }) {
        try {
          const delayMs = disturbances.meet("GET", watchUrl(listed(kind, options?.namespace)));
          for await (const event of client.watch(kind, { ...options, signal })) {
            if (delayMs > 0) await pause(delayMs, signal);
            if (signal.aborted) return;
            yield event;
          }
        } finally {
          end();
        }
      }),
    ...(follow && {
      follow: (kind, listener) => send("GET", watchUrl(listed(kind)), undefined, () => follow(kind, listener)),
    }),
  };
}
