import { formatJson, type KubernetesObject, parseJson } from "@slipway/objects";
import { keyOfQuestion } from "../../guest/protocol.ts";
import type { RecordedRead } from "../../render/read-record.ts";
import type { FetchedRead } from "../../render/resolver.ts";

/** The most that is kept of all lists and of one, in characters of JSON. */
const maxLength = { all: 16 * 2 ** 20, one: 2 * 2 ** 20 } as const;

/** The latest answers to `list`, with which an earlier render can be repeated. Instances that got the same answer share it. */
export class RecentLists {
  /** The lists as JSON, the most recently used last. */
  readonly #texts = new Map<string, string>();
  #length = 0;

  add(list: FetchedRead): void {
    if (list.bytes > maxLength.one) return;
    const key = keyOf(list);
    const text = this.#texts.get(key) ?? formatJson(list.objects);
    if (!this.#texts.delete(key)) this.#length += key.length + text.length;
    this.#texts.set(key, text);
    for (const [oldest, { length }] of this.#texts) {
      if (this.#length <= maxLength.all) break;
      this.#texts.delete(oldest);
      this.#length -= oldest.length + length;
    }
  }

  get(read: RecordedRead): FetchedRead | undefined {
    const text = this.#texts.get(keyOf(read));
    return text === undefined ? undefined : { ...read, objects: parseJson(text) as KubernetesObject[] }; // as it was added
  }
}

function keyOf({ question, digest }: RecordedRead): string {
  return `${keyOfQuestion(question)} ${digest}`;
}
