import type { ApiResponse } from "./request.ts";

export type RequestKind = "readOnly" | "mutating";

/** How many requests of each kind are being answered. */
export type InFlightCounts = Readonly<Record<RequestKind, number>>;

/** The window over which peaks are tracked. */
const windowMs = 1_000;

/** This part of the slots is reserved for clients that hold less than `lightUse` of them, so a flood locks nobody out. */
const reservedPart = 1 / 4;
const lightUse = 1 / 40;

interface Arrival {
  readonly client: string;
  readonly isPrivileged: boolean;
  readonly nowMs: number;
}

/** The current number and recent peak of in-flight requests of one kind. */
class Level {
  present = 0;
  readonly byClient = new Map<string, number>();
  /** The peaks for the current and the previous second. */
  #peak = 0;
  #earlierPeak = 0;
  #window = 0;

  change(by: 1 | -1, client: string, nowMs: number): void {
    const own = (this.byClient.get(client) ?? 0) + by;
    if (own === 0) this.byClient.delete(client);
    else this.byClient.set(client, own);
    this.#roll(nowMs);
    this.present += by;
    if (this.present > this.#peak) this.#peak = this.present;
  }

  peak(nowMs: number): number {
    this.#roll(nowMs);
    return Math.max(this.#peak, this.#earlierPeak);
  }

  #roll(nowMs: number): void {
    const window = Math.floor(nowMs / windowMs);
    if (window === this.#window) return;
    this.#earlierPeak = window === this.#window + 1 ? this.#peak : this.present;
    this.#peak = this.present;
    this.#window = window;
  }
}

/**
 * Limits the number of concurrent requests. Long-running requests (watches) are exempt.
 * @see Kubernetes, apiserver's WithMaxInFlightLimit
 */
export class InFlight {
  readonly #limits: InFlightCounts;
  readonly #levels: Readonly<Record<RequestKind, Level>> = { readOnly: new Level(), mutating: new Level() };

  /** @param limits 0 or less means unlimited. */
  constructor(limits: InFlightCounts) {
    this.#limits = limits;
  }

  /** Takes a slot, or returns `false` if none is free. Privileged users always get one, so they can fix an overload. */
  enter(kind: RequestKind, { client, isPrivileged, nowMs }: Arrival): boolean {
    const level = this.#levels[kind];
    const limit = this.#limits[kind];
    const isHeavy = (level.byClient.get(client) ?? 0) >= limit * lightUse;
    const reserved = isHeavy ? Math.floor(limit * reservedPart) : 0;
    if (limit > 0 && level.present >= limit - reserved && !isPrivileged) return false;
    level.change(1, client, nowMs);
    return true;
  }

  leave(kind: RequestKind, client: string, nowMs: number): void {
    this.#levels[kind].change(-1, client, nowMs);
  }

  present(): InFlightCounts {
    return { readOnly: this.#levels.readOnly.present, mutating: this.#levels.mutating.present };
  }

  /** The peak concurrency over the last one to two seconds. */
  peak(nowMs: number): InFlightCounts {
    return { readOnly: this.#levels.readOnly.peak(nowMs), mutating: this.#levels.mutating.peak(nowMs) };
  }
}

/** Kubernetes clients retry automatically after `Retry-After`. */
export function tooManyRequests(): ApiResponse {
  return {
    status: 429,
    headers: { "content-type": "text/plain; charset=utf-8", "x-content-type-options": "nosniff", "retry-after": "1" },
    body: "Too many requests, please try again later.\n",
  };
}
