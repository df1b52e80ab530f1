/** Objects wait in a cache as JSON text, which takes a fraction of the memory of their parsed form. Nothing is left out. */
import { formatJson, type JsonValue, type KubernetesObject, parseJson, textAt } from "@slipway/objects";

/**
 * Keeps beside the text what a cache needs to file the object.
 *
 * @param summary what can be read without unpacking
 */
export function pack(object: KubernetesObject, summary: JsonValue | undefined): KubernetesObject {
  const { apiVersion, kind } = object;
  const { namespace, name, uid, resourceVersion } = object.metadata;
  const metadata = { namespace, name, uid, resourceVersion } as KubernetesObject["metadata"]; // absent or undefined alike
  const text = formatJson(object).trim(); // makes V8 join the pieces that it has built the text from
  return { apiVersion, kind, metadata, summary, text };
}

export function unpack(packed: KubernetesObject): KubernetesObject {
  return parseJson(textAt(packed, "text"), { duplicates: "last" }) as KubernetesObject; // as it was packed
}
