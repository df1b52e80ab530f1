import { formatJson, type JsonObject, type KubernetesObject } from "@slipway/objects";
import type { FieldManager } from "../kinds/objects.ts";

/** An object as one of another version. */
export type InVersion = (object: JsonObject, apiVersion: string) => JsonObject;

/** Thrown by a field manager, which never waits, when it needs what takes a conversion. */
class Wanted extends Error {
  readonly key: string;
  readonly object: JsonObject;
  readonly apiVersion: string;

  constructor(key: string, object: JsonObject, apiVersion: string) {
    super(`an object is wanted as ${apiVersion}`);
    this.key = key;
    this.object = object;
    this.apiVersion = apiVersion;
  }
}

/**
 * A field manager for a kind whose versions somebody else converts. It is asked again after each conversion that it needs:
 * two for each version in which others manage fields.
 */
export function convertingFieldManager(
  make: (inVersion: InVersion) => FieldManager,
  convert: (objects: readonly KubernetesObject[], apiVersion: string) => Promise<readonly KubernetesObject[]>,
): FieldManager {
  // Of the call that is running: nothing else runs meanwhile.
  let converted: ReadonlyMap<string, JsonObject> = new Map();
  const manager = make((object, apiVersion) => {
    if (object.metadata === undefined) return { ...object, apiVersion }; // nothing but a type
    const key = `${apiVersion} ${formatJson(object)}`;
    const found = converted.get(key);
    if (found === undefined) throw new Wanted(key, object, apiVersion);
    return found;
  });
  const settled = async <Result>(run: () => Result): Promise<Awaited<Result>> => {
    const own = new Map<string, JsonObject>();
    for (;;) {
      converted = own;
      try {
        return await run();
      } catch (error) {
        if (!(error instanceof Wanted)) throw error;
        const [object] = await convert([error.object as KubernetesObject], error.apiVersion);
        own.set(error.key, object as KubernetesObject);
      }
    }
  };
  return {
    apply: (...asked) => settled(() => manager.apply(...asked)),
    update: (...asked) => settled(() => manager.update(...asked)),
    merge: (...asked) => manager.merge(...asked),
  };
}
