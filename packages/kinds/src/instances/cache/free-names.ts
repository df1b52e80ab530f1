/** When many new instances wait in one namespace, one list for each kind of child replaces the gets that check their names. */
import type { KubernetesObject, ObjectRef } from "@slipway/objects";
import { instanceSummaryOf } from "./instance-cache.ts";
import type { RunningKind } from "./running-kind.ts";

export type WasNameFree = (ref: ObjectRef) => Promise<boolean>;

/** How many new instances, and what share of those in the namespace, make a list worth its cost, which grows with the namespace. */
const minimum = { instances: 3, share: 0.05 } as const;

/** How many listed objects cost about as much as one get. A longer list, as of other people's Secrets, is given up. */
const itemsPerGet = 70;

export class FreeChildNames {
  readonly #kind: RunningKind;
  /**
   * The shared check of each new instance, or `undefined` once it has had a pass. The key is its cached state, so that
   * an edited instance does not use a list from before the edit.
   */
  readonly #checks = new WeakMap<KubernetesObject, WasNameFree | undefined>();

  constructor(kind: RunningKind) {
    this.#kind = kind;
  }

  /** The check that a new instance shares with others, if it does. A state gets it only once, so a retry reads each name. */
  take({ metadata: { namespace = "", name = "" } }: KubernetesObject): WasNameFree | undefined {
    const packed = this.#kind.instances.packedAt(namespace, name);
    if (namespace === "" || packed === undefined || !isNew(packed)) return undefined;
    if (!this.#checks.has(packed)) this.#share(namespace);
    const check = this.#checks.get(packed);
    this.#checks.set(packed, undefined);
    return check;
  }

  #share(namespace: string): void {
    const all = this.#kind.instances.packedIn(namespace);
    const waiting = all.filter((each) => isNew(each) && !this.#checks.has(each));
    if (waiting.length < Math.max(minimum.instances, all.length * minimum.share)) return;
    const check = checkByLists(namespace, waiting.length * itemsPerGet, this.#kind);
    for (const each of waiting) this.#checks.set(each, check);
  }
}

function isNew(packed: KubernetesObject): boolean {
  return instanceSummaryOf(packed).reason === "";
}

function checkByLists(namespace: string, maxItems: number, { children, options }: RunningKind): WasNameFree {
  const { childClient, signal } = options;
  const lists = new Map<string, Promise<ReadonlySet<string | undefined> | undefined>>();
  const list = ({ group, version, kind }: ObjectRef): Promise<ReadonlySet<string | undefined> | undefined> =>
    childClient.listMetadata({ group, version, kind }, { namespace, maxItems, signal }).then(
      ({ items }) => new Set(items.map(({ metadata }) => metadata.name)),
      () => undefined, // gets take its place, and report a fault for each child
    );
  return async (ref) => {
    if (ref.namespace !== namespace) return false;
    const key = `${ref.group}/${ref.kind}`;
    const listing = lists.get(key) ?? list(ref);
    lists.set(key, listing);
    // Another of these instances may have taken the name since the list.
    return (await listing)?.has(ref.name) === false && children.lacks(ref);
  };
}
