/** Reads the children of an edited instance by themselves, during the seconds that a new leader needs to list all. */

import type { ControllerHost } from "@slipway/controller";
import { ApiStatusError, type KubernetesObject, memberAt } from "@slipway/objects";
import { restoredRecordOf } from "../../record/instance-record.ts";
import { instanceAsParent } from "../../record/parent.ts";
import type { RunningKind } from "./running-kind.ts";

/** How long the list of children waits for edits. New and deleted instances wait for that list. */
const headStartMs = 2_000;

/** The edited instances, which alone get passes while the watches are listing. */
export class EarlyEdits {
  readonly #keys = new Set<string>();
  readonly #unserved = new Set<string>();
  #onServed: (() => void) | undefined;

  add(key: string): void {
    this.#keys.add(key);
    this.#unserved.add(key);
  }

  has(key: string): boolean {
    return this.#keys.has(key);
  }

  clear(): void {
    this.#keys.clear();
    this.#unserved.clear();
    this.#onServed?.();
  }

  /** Takes the pass, unless the instance has to wait for the whole cache. */
  async serve<Result>(key: string, kind: RunningKind, takePass: () => Promise<Result>): Promise<Result | undefined> {
    try {
      using objects = this.has(key) ? await preloadChildren(key, kind) : undefined;
      return objects && (await takePass());
    } finally {
      this.#unserved.delete(key);
      if (this.#unserved.size === 0) this.#onServed?.();
    }
  }

  /** Resolves when each edit has had a pass, or its head start is over. Returns `undefined` if none is waiting. */
  whenServed(host: ControllerHost): Promise<void> | undefined {
    if (this.#unserved.size === 0) return undefined;
    return new Promise((resolve) => {
      const cancel = host.after(headStartMs, resolve);
      this.#onServed = () => {
        cancel();
        resolve();
      };
    });
  }
}

/**
 * Gives the cache the objects of one instance, until the result is disposed.
 *
 * @returns `undefined` if the instance has to wait for the whole cache
 */
async function preloadChildren(key: string, kind: RunningKind): Promise<Disposable | undefined> {
  const instance = kind.instances.get(key);
  if (instance === undefined || !needsOnlyOwnObjects(instance)) return undefined;
  const parent = instanceAsParent(instance, kind.name);
  try {
    const objects = await kind.listObjectsOf([parent]);
    const isSame = kind.instances.get(key)?.metadata.uid === instance.metadata.uid;
    return isSame ? kind.children.assume(parent, objects) : undefined;
  } catch (error) {
    if (ApiStatusError.isApiStatusError(error)) return undefined; // the watch is refused too, and reports it
    throw error;
  }
}

/** Whether the objects with an instance's labels are enough for its pass. A new or restored one may inherit objects with other labels. */
function needsOnlyOwnObjects(instance: KubernetesObject): boolean {
  const isReconciled = memberAt(instance, "status", "reconciled", "generation") !== undefined;
  return isReconciled && restoredRecordOf(instance) === undefined && instance.metadata.deletionTimestamp === undefined;
}
