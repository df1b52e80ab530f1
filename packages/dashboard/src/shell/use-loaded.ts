import { useEffect, useRef, useState } from "preact/hooks";

export interface Loaded<T> {
  /** The last result, which stays while later attempts fail. */
  readonly value?: T | undefined;
  readonly error?: Error | undefined;
  /** Loads again now, or as soon as the running attempt is over. */
  refresh(): void;
}

const retryMs = 3000;

/**
 * Loads when `key` changes, and again after a pause while the tab is visible. An unchanged result keeps its identity.
 *
 * @param pauseMs how long a result counts as fresh
 */
export function useLoaded<T>(
  key: string,
  load: (signal: AbortSignal) => Promise<T>,
  pauseMs: (value: T) => number = () => 60_000,
): Loaded<T> {
  const [state, setState] = useState<{ key: string; value?: T | undefined; error?: Error }>({ key });
  const wake = useRef(() => {});
  useEffect(() => {
    const stop = new AbortController();
    const { signal } = stop;
    const refresh = (): void => wake.current();
    document.addEventListener("visibilitychange", refresh, { signal });
    void (async () => {
      let value: T | undefined;
      while (!signal.aborted) {
        const woken = new Promise<void>((resolve) => {
          wake.current = resolve;
        });
        let pause = retryMs;
        try {
          const next = await load(signal);
          if (JSON.stringify(next) !== JSON.stringify(value)) value = next;
          pause = pauseMs(next);
          if (!signal.aborted) setState({ key, value });
        } catch (error) {
          if (!signal.aborted) setState({ key, value, error: error as Error });
        }
        const timer = document.hidden || signal.aborted ? undefined : setTimeout(refresh, pause);
        await woken;
        clearTimeout(timer);
      }
    })();
    return () => {
      stop.abort();
      refresh();
    };
  }, [key]);
  return { ...(state.key === key && state), refresh: () => wake.current() };
}
