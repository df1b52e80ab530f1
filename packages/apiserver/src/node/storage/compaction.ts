import type { ObjectStorage } from "../../generic/storage/storage.ts";

/**
 * A revision stays readable for one to two intervals. kube-apiserver's interval is five minutes, and its conformance tests
 * expect a revision to be gone after ten.
 */
const defaultIntervalMs = 270_000;

/** Regularly discards the history from before the previous round. Returns a function that stops it. */
export function compactRegularly(
  storage: Pick<ObjectStorage, "compact">,
  newest: () => number,
  intervalMs: number = defaultIntervalMs,
): () => void {
  if (intervalMs <= 0) return () => {};
  let revision = newest();
  const timer = setInterval(() => {
    storage.compact(revision).catch(() => {}); // the next round makes up for it
    revision = newest();
  }, intervalMs).unref();
  return () => clearInterval(timer);
}
