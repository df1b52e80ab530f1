import { type JsonObject, type KubernetesObject, type LongText, wireText } from "@slipway/objects";
import { toPartialObjectMetadata } from "./table.ts";

interface Frame {
  readonly bytes: Uint8Array;
  /** When the entry was created, in seconds. Needed because tables show ages. */
  readonly second: number;
}

/**
 * Caches serialized objects of a kind, so that lists and watches serialize each object only once. Objects are
 * immutable, so an entry stays valid until its object is garbage-collected.
 */
export class SharedTexts {
  readonly #texts = new WeakMap<JsonObject, string | LongText>();
  readonly #metadataTexts = new WeakMap<JsonObject, string | LongText>();
  readonly #bytes = new WeakMap<JsonObject, Readonly<Record<string, Uint8Array>>>();
  readonly #frames = new WeakMap<object, Map<string, Frame>>();
  readonly #encoder = new TextEncoder();

  /** The JSON text of an object. */
  of(object: JsonObject): string | LongText {
    const known = this.#texts.get(object);
    if (known !== undefined) return known;
    const text = wireText(object);
    this.#texts.set(object, text);
    return text;
  }

  /** The JSON text of the object's PartialObjectMetadata, as used in Table rows. */
  ofMetadata(object: KubernetesObject): string | LongText {
    const known = this.#metadataTexts.get(object);
    if (known !== undefined) return known;
    const text = wireText(toPartialObjectMetadata(object));
    this.#metadataTexts.set(object, text);
    return text;
  }

  /** A binary encoding of the object, computed once for each name of an encoding. */
  bytesOf(object: JsonObject, encoding: string, encode: () => Uint8Array): Uint8Array {
    const known = this.#bytes.get(object);
    const bytes = known?.[encoding] ?? encode();
    if (known?.[encoding] === undefined) this.#bytes.set(object, { ...known, [encoding]: bytes });
    return bytes;
  }

  /**
   * Returns an encoded event, shared by all watchers that use the same representation.
   *
   * @param change identifies the change across watchers; if absent, nothing is cached
   * @param representation the cache key for the representation
   * @param atMs the current time, if the representation depends on it
   */
  frame(
    change: object | undefined,
    representation: string,
    atMs: number,
    make: () => string | Uint8Array | LongText,
  ): Uint8Array | LongText {
    if (change === undefined) return this.#encoded(make());
    const frames = this.#frames.get(change) ?? new Map<string, Frame>();
    this.#frames.set(change, frames);
    const second = Math.floor(atMs / 1_000);
    const known = frames.get(representation);
    if (known?.second === second) return known.bytes;
    const bytes = this.#encoded(make());
    if (bytes instanceof Uint8Array) frames.set(representation, { bytes, second });
    return bytes;
  }

  /** Very large events are generated separately for each watcher as it reads them. */
  #encoded(text: string | Uint8Array | LongText): Uint8Array | LongText {
    return typeof text === "string" ? this.#encoder.encode(text) : text;
  }
}
