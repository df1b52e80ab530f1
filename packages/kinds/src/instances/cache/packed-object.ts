/** Objects wait in a cache as JSON text, which takes a fraction of the memory of their parsed form. Nothing is left out. */
import { BoundedCache, formatJson, type JsonValue, type KubernetesObject, parseJson } from "@slipway/objects";

/** The fields before which the text is cut into pieces. What follows is often the same in an instance's children, or in all instances. */
const cuts = /,"(?:labels|managedFields|data|spec|status|conditions)":/g;

/** The most pieces into which an object's text is cut. Each takes a lookup and memory, and a text may match `cuts` very often. */
const maxPieces = 10;

/** The recent pieces, kept so that equal ones share their memory. */
const recentPieces = new BoundedCache<string>(2 ** 19);

/**
 * Packs an object as text, and keeps beside it what a cache needs to file it.
 * @param summary what can be read without unpacking
 */
export function packObject(object: KubernetesObject, summary: JsonValue | undefined): KubernetesObject {
  return filed(object, summary, piecesOf(formatJson(object)));
}

/** Like {@link packObject}, for an object that is held only briefly, such as a written one until the watch reports it. It stays parsed, so its readers share it. */
export function packObjectBriefly(object: KubernetesObject, summary: JsonValue | undefined): KubernetesObject {
  return filed(object, summary, object);
}

export function unpackObject({ content }: KubernetesObject): KubernetesObject {
  return (Array.isArray(content) ? parseJson(content.join(""), { duplicates: "last" }) : content) as KubernetesObject; // as it was packed
}

/** Whether a packed object may contain a text, which must have no character that JSON escapes. Only `false` is certain. */
export function packedMayContain({ content }: KubernetesObject, text: string): boolean {
  return !Array.isArray(content) || content.some((piece: string) => piece.includes(text));
}

function filed(object: KubernetesObject, summary: JsonValue | undefined, content: JsonValue): KubernetesObject {
  const { apiVersion, kind } = object;
  const { namespace, name, uid, resourceVersion } = object.metadata;
  const metadata = { namespace, name, uid, resourceVersion } as KubernetesObject["metadata"]; // absent or undefined alike
  return { apiVersion, kind, metadata, summary, content };
}

function piecesOf(text: string): readonly string[] {
  const starts = [0];
  cuts.lastIndex = 0;
  for (let cut = cuts.exec(text); cut !== null && starts.length < maxPieces; cut = cuts.exec(text))
    starts.push(cut.index);
  return starts.map((start, index) => internText(text.slice(start, starts[index + 1])));
}

/** Returns an equal text, which is a recent one where possible. */
export function internText(text: string): string {
  const copy = [text.slice(0, 1), text.slice(1)].join(""); // a slice would keep all of the text that it was cut from
  const known = recentPieces.get(copy);
  if (known !== undefined) return known;
  recentPieces.set(copy, copy);
  return copy;
}
