import { pause } from "@slipway/objects/cluster";
import { definitionStatusOf, isLatestWithdrawn } from "../../definition/definition-status.ts";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import { nameOfDefinition } from "../../release/stored/links.ts";

/**
 * How long a revision counts as recent. A GitOps tool usually writes a commit's definitions in this time, and a server
 * takes up their schemas.
 */
const recentMs = 5_000;

/** Notes which revisions this leader has only just seen. A test's clock does not govern that time. */
export class RevisionArrivals {
  readonly #signal: AbortSignal;
  readonly #onEnd: (name: string) => void;
  /** The last revision that was seen of each definition. */
  readonly #seen = new Map<string, { readonly revision: string | undefined; isRecent: boolean }>();

  /** Takes `onEnd`, which is called with the name of a definition when its revision is no longer recent. */
  constructor(signal: AbortSignal, onEnd: (name: string) => void) {
    this.#signal = signal;
    this.#onEnd = onEnd;
  }

  isRecent(definition: KindDefinition): boolean {
    const name = nameOfDefinition(definition);
    // A revision that is resumed arrives anew.
    const revision = isLatestWithdrawn(definition) ? undefined : definitionStatusOf(definition).revision;
    const known = this.#seen.get(name);
    if (known !== undefined && known.revision === revision) return known.isRecent;
    const seen = { revision, isRecent: true };
    this.#seen.set(name, seen);
    void pause(recentMs, this.#signal).then(() => {
      seen.isRecent = false;
      if (!this.#signal.aborted) this.#onEnd(name);
    });
    return true;
  }

  forget(name: string): void {
    this.#seen.delete(name);
  }
}
