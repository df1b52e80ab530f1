import type { WatchEvent } from "@slipway/objects";
import { type AbortScope, abortScope } from "@slipway/objects/cluster";

/**
 * Opens a watch for each loop over the result. Leaving the loop ends the watch's scope first, because a generator that
 * waits for an event would not return until one comes.
 *
 * @param open must end the scope when its events end
 */
export function scopedWatch(
  signal: AbortSignal | undefined,
  open: (scope: AbortScope) => AsyncGenerator<WatchEvent>,
): AsyncIterable<WatchEvent> {
  return {
    [Symbol.asyncIterator]() {
      const scope = abortScope(signal);
      const events = open(scope);
      return {
        next: () => events.next(),
        return() {
          scope.end();
          return events.return(undefined);
        },
      };
    },
  };
}
