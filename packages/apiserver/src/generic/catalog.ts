import type { KindNames, ServedKind } from "./kinds/kind.ts";
import { SharedTexts } from "./serializer/shared-texts.ts";

/** A kind that is being served, with the state shared by its readers. */
export interface Offer {
  readonly kind: ServedKind;
  readonly texts: SharedTexts;
  /** Aborts when the kind is replaced or withdrawn. Its watches end, and clients reconnect to whatever replaces it. */
  readonly ended: AbortSignal;
}

/** A name that another owner already holds in the group. */
export interface NameClash {
  /** Which of the kind's names conflicts. */
  readonly field: "plural" | "singular" | "shortNames" | "kind" | "listKind";
  readonly name: string;
  readonly holder: string;
}

interface OpenOffer extends Offer {
  readonly end: () => void;
}

/** Registry of served kinds and the owners of their names. An owner keeps a name until it withdraws its kinds. */
export class Catalog {
  readonly #offers = new Map<string, readonly OpenOffer[]>();
  #byAddress: ReadonlyMap<string, OpenOffer> = new Map();
  #kinds: readonly ServedKind[] = [];

  /**
   * Replaces the kinds served for `owner`, starting with the next request. An empty list withdraws them. The change is
   * atomic: if any name belongs to another owner, nothing changes.
   *
   * @param keepsWatches whether the new kinds read objects exactly as the present ones do, so that watches can go on
   * @returns the conflicting names; empty on success
   */
  offer(owner: string, kinds: readonly ServedKind[], keepsWatches = false): readonly NameClash[] {
    const clashes = this.clashesOf(owner, kinds);
    if (clashes.length > 0) return clashes;
    const present = this.#offers.get(owner) ?? [];
    const next = kinds.map((kind) => {
      const same = present.find((offer) => addressOf(offer.kind) === addressOf(kind));
      if (same?.kind === kind) return same;
      return same !== undefined && keepsWatches ? { ...same, kind } : openOffer(kind);
    });
    if (next.length === 0) this.#offers.delete(owner);
    else this.#offers.set(owner, next);
    const all = [...this.#offers.values()].flat();
    this.#byAddress = new Map(all.map((offer) => [addressOf(offer.kind), offer]));
    this.#kinds = all.map(({ kind }) => kind);
    for (const { kind, end } of present) {
      if (!next.some((offer) => offer.end === end)) end();
      if (!kinds.some(({ reader }) => reader === kind.reader)) kind.reader?.retire?.();
    }
    return [];
  }

  /** Returns the names in `kinds` that belong to other owners. */
  clashesOf(owner: string, kinds: readonly Pick<ServedKind, "group" | "names">[]): readonly NameClash[] {
    const clashes = new Map<string, NameClash>();
    for (const { group, names } of kinds) {
      for (const [holder, offers] of this.#offers) {
        if (holder === owner) continue;
        for (const { kind } of offers) {
          if (kind.group !== group) continue;
          for (const clash of sharedNames(names, kind.names))
            clashes.set(`${clash.field} ${clash.name}`, { ...clash, holder });
        }
      }
    }
    return [...clashes.values()];
  }

  /** Returns the kinds registered by `owner`. */
  kindsOf(owner: string): readonly ServedKind[] {
    return (this.#offers.get(owner) ?? []).map(({ kind }) => kind);
  }

  find(group: string, version: string, plural: string): Offer | undefined {
    return this.#byAddress.get(`${group}/${version}/${plural}`);
  }

  /** All served kinds. The array is replaced on every change, so it can be used as a cache key. */
  get kinds(): readonly ServedKind[] {
    return this.#kinds;
  }
}

function addressOf({ group, version, names }: ServedKind): string {
  return `${group}/${version}/${names.plural}`;
}

function openOffer(kind: ServedKind): OpenOffer {
  const life = new AbortController();
  return { kind, texts: new SharedTexts(), ended: life.signal, end: () => life.abort() };
}

/** Resource names (used in URLs) and kind names (used in objects) are checked for conflicts separately. */
function sharedNames(names: KindNames, others: KindNames): Omit<NameClash, "holder">[] {
  const taken = new Set([others.plural, others.singular, ...(others.shortNames ?? [])]);
  const takenKinds = new Set([others.kind, others.listKind ?? `${others.kind}List`]);
  const asked: readonly (readonly [NameClash["field"], string, ReadonlySet<string>])[] = [
    ["plural", names.plural, taken],
    ["singular", names.singular, taken],
    ...(names.shortNames ?? []).map((name) => ["shortNames", name, taken] as const),
    ["kind", names.kind, takenKinds],
    ["listKind", names.listKind ?? `${names.kind}List`, takenKinds],
  ];
  return asked.filter(([, name, held]) => held.has(name)).map(([field, name]) => ({ field, name }));
}
