/**
 * The abort reason for work that is no longer needed. It matches the default of `AbortController.abort()` but is
 * shared, because capturing stack traces dominates the cost when a thousand watches end at once.
 */
export const noLongerNeeded: DOMException = new DOMException("This operation was aborted", "AbortError");

/** An abort signal for one piece of work, and what ends it. */
export interface AbortScope {
  readonly signal: AbortSignal;
  /** Aborts the signal and releases its parent and timer. Always call this when the work ends. */
  end(): void;
}

type Follower = (reason: unknown) => void;

interface Following {
  readonly followers: Set<Follower>;
  readonly stop: () => void;
}

/** The scopes below each signal. */
const followings = new WeakMap<AbortSignal, Following>();

/**
 * Creates a signal that aborts when any parent does (with the same reason), after `timeoutMs`, or on `end()`.
 *
 * Avoids `AbortSignal.any` and `AbortSignal.timeout`, because Node 20 can garbage-collect those signals while they are
 * in use, and then they never fire. All scopes of a parent share one listener: programs often have a single signal, and
 * Node warns of a leak above ten listeners.
 */
export function abortScope(
  parents?: AbortSignal | readonly AbortSignal[] | undefined,
  timeoutMs?: number | undefined,
): AbortScope {
  const controller = new AbortController();
  const all = parents === undefined ? [] : parents instanceof AbortSignal ? [parents] : parents;
  const finish = (reason: unknown): void => {
    clearTimeout(timer);
    for (const parent of all) leave(parent, finish);
    controller.abort(reason);
  };
  const end = (): void => finish(noLongerNeeded);
  const timer = timeoutMs === undefined ? undefined : setTimeout(end, timeoutMs);
  const aborted = all.find((parent) => parent.aborted);
  if (aborted !== undefined) finish(aborted.reason);
  else for (const parent of all) followingOf(parent).followers.add(finish);
  return { signal: controller.signal, end };
}

/** Calls `follow` when the signal aborts, until the result is called. It shares the listener of the signal's scopes. */
export function onAbort(signal: AbortSignal, follow: Follower): () => void {
  followingOf(signal).followers.add(follow);
  return () => leave(signal, follow);
}

function followingOf(parent: AbortSignal): Following {
  const known = followings.get(parent);
  if (known !== undefined) return known;
  const followers = new Set<Follower>();
  const tell = (): void => {
    for (const follow of followers) follow(parent.reason);
  };
  parent.addEventListener("abort", tell, { once: true });
  const following = { followers, stop: () => parent.removeEventListener("abort", tell) };
  followings.set(parent, following);
  return following;
}

function leave(parent: AbortSignal, follow: Follower): void {
  const following = followings.get(parent);
  if (following?.followers.delete(follow) !== true || following.followers.size > 0) return;
  following.stop();
  followings.delete(parent);
}

/** Resolves after `ms` milliseconds, or as soon as the signal aborts. Never rejects. */
export function pause(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const scope = abortScope(signal, ms);
    scope.signal.addEventListener("abort", () => resolve(), { once: true });
    if (scope.signal.aborted) resolve();
  });
}

/** Settles like `work`, or rejects with the signal's reason if it aborts first. Does not cancel `work`. */
export function untilAborted<T>(work: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  if (signal === undefined) return work;
  if (signal.aborted) return Promise.race([work, Promise.reject(signal.reason)]);
  return new Promise((resolve, reject) => {
    const stop = onAbort(signal, (reason) => {
      stop();
      reject(reason);
    });
    work.then(stop, stop);
    work.then(resolve, reject);
  });
}
