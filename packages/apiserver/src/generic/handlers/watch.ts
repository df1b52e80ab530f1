import {
  ApiStatusError,
  formatApiVersion,
  type KubernetesObject,
  type LongText,
  type ObjectMeta,
  wireJson,
  wireText,
} from "@slipway/objects";
import { type AbortScope, abortScope } from "@slipway/objects/cluster";
import { encodeWatchFrame } from "../go/protobuf/encode-meta.ts";
import type { Form } from "../kinds/kind.ts";
import type { RestEvent } from "../kinds/objects.ts";
import { readerOf } from "../registry/write-object.ts";
import type { ApiResponse } from "../request/request.ts";
import { representObject, toStatus } from "../serializer/answer.ts";
import { contentTypes, negotiateWatch, type Representation } from "../serializer/negotiate.ts";
import type { Call } from "./call.ts";
import { type WatchOptions, watchOptions } from "./options.ts";

/** Watches without `timeoutSeconds` live this long at least, and up to twice as long (kube-apiserver's default). */
const minWatchSeconds = 1800;

export async function openWatch(call: Call): Promise<ApiResponse> {
  const { request, info, target, caller, offer, host } = call;
  const representation = negotiateWatch(request.headers, info.query);
  const options = watchOptions(info);
  const seconds = options.timeoutSeconds ?? minWatchSeconds * (1 + host.random());
  const scope = abortScope([caller.signal, offer.ended], seconds * 1000);
  const events = begun(scope, () =>
    readerOf(target, "watch").watch(
      { ...caller, signal: scope.signal },
      { ...options.request, lifetimeMs: seconds * 1000 },
    ),
  );
  return {
    status: 200,
    headers: {
      "content-type":
        representation.format === "protobuf" ? `${contentTypes.protobuf};stream=watch` : contentTypes.json,
    },
    body: eventLines(events, options, representation, call, scope),
  };
}

/** Returns the result of `begin`, and ends the scope if it throws. */
function begun<T>(scope: AbortScope, begin: () => T): T {
  try {
    return begin();
  } catch (error) {
    scope.end();
    throw error;
  }
}

/**
 * Yields one JSON object per line. The 200 status has already been sent, so a storage error becomes an ERROR event that
 * ends the stream.
 */
async function* eventLines(
  events: AsyncIterable<RestEvent>,
  options: WatchOptions,
  representation: Representation,
  call: Call,
  scope: AbortScope,
): AsyncGenerator<string | Uint8Array> {
  const { host, request, requestId, sentEvents } = call;
  const { kind } = call.target;
  const frameOf = eventFrames(representation, call);
  const counted = (frame: string | Uint8Array | LongText): Iterable<string | Uint8Array> => {
    if (sentEvents !== undefined) sentEvents.count += 1;
    return typeof frame === "string" || frame instanceof Uint8Array ? [frame] : frame;
  };
  try {
    for await (const event of events) {
      if (event.type === "BOOKMARK" && !isWanted(event, options)) continue;
      // An event holds a single object and cannot be sent as a list, so kube-apiserver ends the watch at the first one.
      if (representation.transform.as === "PartialObjectMetadataList") return;
      const encoded =
        event.type === "BOOKMARK"
          ? frameOf("BOOKMARK", bookmark(event.resourceVersion, event.initialEventsEnd, kind), undefined)
          : frameOf(event.type, event.object, event.change);
      // `yield*` would wrap the chunks in an async iterator, which costs several promises per watcher and event.
      for (const chunk of counted(encoded)) yield chunk;
    }
  } catch (error) {
    if (scope.signal.aborted) return;
    if (!ApiStatusError.isApiStatusError(error)) host.logError(`watch ${request.url}`, error);
    const status = toStatus(error, requestId);
    const isProtobuf = representation.format === "protobuf";
    yield* counted(isProtobuf ? encodeWatchFrame("ERROR", status) : frame("ERROR", wireJson(status)));
  } finally {
    scope.end();
  }
}

function isWanted(
  { initialEventsEnd }: { readonly initialEventsEnd: boolean },
  { bookmarks, markInitialEventsEnd }: WatchOptions,
): boolean {
  return bookmarks && (!initialEventsEnd || markInitialEventsEnd);
}

/** Never indented: clients read line by line. */
function frame(type: string, object: string | LongText): string | LongText {
  const [before, after] = [`{"type":"${type}","object":`, "}\n"];
  return typeof object === "string" ? before + object + after : object.within(before, after);
}

/**
 * Returns a watch's event encoder. Watches with the same representation share the encoded bytes. In a Table watch, only
 * the first event has column definitions; otherwise kubectl would repeat the header.
 */
function eventFrames(
  { transform, ...representation }: Representation,
  { target: { kind }, host, offer: { texts } }: Call,
): (type: string, object: KubernetesObject, change: object | undefined) => Uint8Array | LongText {
  const { as } = transform;
  const shownAs = as === "Object" ? as : JSON.stringify(transform);
  if (representation.format === "protobuf") {
    return (type, object, change) =>
      texts.frame(change, `${type} protobuf ${shownAs}`, 0, () =>
        encodeWatchFrame(type, representObject(object, kind, { ...representation, transform }, host.now())),
      );
  }
  if (as === "Object")
    return (type, object, change) => texts.frame(change, type, 0, () => frame(type, texts.of(object)));
  let isFirst = true;
  return (type, object, change) => {
    const now = host.now();
    const names = as === "Table" && isFirst;
    isFirst = false;
    const text = (): string | LongText => {
      const shown = representObject(object, kind, { ...representation, transform }, now);
      return wireText(as !== "Table" || names ? shown : { ...shown, columnDefinitions: null });
    };
    const atMs = as === "Table" ? now.getTime() : 0;
    return texts.frame(change, `${type} ${names} ${shownAs}`, atMs, () => frame(type, text()));
  };
}

function bookmark(resourceVersion: string, initialEventsEnd: boolean, form: Form): KubernetesObject {
  const metadata: ObjectMeta = {
    resourceVersion,
    ...(initialEventsEnd ? { annotations: { "k8s.io/initial-events-end": "true" } } : {}),
  };
  const { group, version, names } = form;
  return form.dialect.printBookmark({ apiVersion: formatApiVersion(group, version), kind: names.kind }, metadata);
}
