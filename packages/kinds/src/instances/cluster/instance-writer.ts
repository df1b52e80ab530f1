import { ApiStatusError, failure, type JsonValue, jsonEquals, type KubernetesObject, textsAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { metadataPatch } from "@slipway/objects/facts";
import { controllerFieldManager } from "../../definition/names.ts";
import type { RunningKind } from "../cache/running-kind.ts";

type Changes = Readonly<Record<string, string | undefined>>;

function changed(present: Changes | undefined, changes: Changes): Changes {
  return Object.fromEntries(Object.entries({ ...present, ...changes }).filter(([, text]) => text !== undefined));
}

/** Writes an instance's metadata during one pass. A write rejects with a conflict if somebody else has changed the instance. */
export class InstanceWriter {
  readonly #kind: RunningKind;
  #instance: KubernetesObject;

  constructor(instance: KubernetesObject, kind: RunningKind) {
    this.#instance = instance;
    this.#kind = kind;
  }

  /** The instance after the writes so far. */
  get instance(): KubernetesObject {
    return this.#instance;
  }

  /** Sets annotations, and removes those whose value is `undefined`. */
  async annotate(changes: Changes): Promise<void> {
    const { annotations = {} } = this.#instance.metadata;
    const value = changed(annotations, changes);
    if (!jsonEquals(value, annotations)) this.#kind.instances.wrote(await this.#write({ annotations: value }));
  }

  /** Changes labels and annotations in one write. */
  async mark(labelChanges: Changes, changes: Changes): Promise<void> {
    const { labels, annotations } = this.#instance.metadata;
    const fields = { labels: changed(labels, labelChanges), annotations: changed(annotations, changes) };
    this.#kind.instances.wrote(await this.#write(fields));
  }

  /** Adds the finalizers that are `true` in `wanted`, and removes those that are `false`. */
  async setFinalizers(wanted: Readonly<Record<string, boolean>>): Promise<void> {
    const present = textsAt(this.#instance, "metadata", "finalizers");
    const value = [...new Set([...present, ...Object.keys(wanted)])].filter((name) => wanted[name] !== false);
    if (jsonEquals(value, present)) return;
    const written = await this.#write({ finalizers: value });
    // The answer to the write that ends a deletion shows an object that is gone.
    if (written.metadata.deletionTimestamp === undefined) this.#kind.instances.wrote(written);
  }

  async #write(fields: Readonly<Record<string, JsonValue>>): Promise<KubernetesObject> {
    const { client, signal } = this.#kind.options;
    const operations = metadataPatch(this.#instance, fields);
    this.#instance = await client.patch(refOf(this.#instance), operations, {
      fieldManager: controllerFieldManager,
      signal,
    });
    return this.#instance;
  }
}

/** Asks the cluster whether the instance has changed since it was read. */
export async function isInstanceOutdated(instance: KubernetesObject, { options }: RunningKind): Promise<boolean> {
  const live = await options.client.get(refOf(instance), { signal: options.signal });
  return live?.metadata.resourceVersion !== instance.metadata.resourceVersion;
}

/** Rejects with a conflict if the instance has changed since it was read, so that its records or its render may be outdated. */
export async function confirmInstanceCurrent({ instance }: InstanceWriter, kind: RunningKind): Promise<void> {
  if (!(await isInstanceOutdated(instance, kind))) return;
  throw new ApiStatusError(failure("Conflict", "the instance has changed since it was read"));
}
