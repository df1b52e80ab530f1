import type { Http2Session } from "node:http2";

/** The graceful end of an HTTP/2 session, whose client moves on to another server. */
export interface Farewell {
  /** Resolves when GOAWAY has been sent. Responses are held back until then. */
  readonly said: Promise<void>;
  /** Call this for each request that arrives in the meantime. */
  receive(): void;
  /** Sends GOAWAY now. */
  say(): void;
}

/** How many more streams the client may open. It takes another connection for the next one. */
const spareStreams = 32;
/** A stream may count as open for a moment after the client has read its response. */
const settleMs = 20;
/** A client that has sent nothing for this long is taken to be waiting for its responses. */
const quietMs = 500;
/** A trickle of requests must not hold responses back for longer than this. */
const longestMs = 2_000;

/**
 * Sends GOAWAY at a moment when no request is in transit. Node ignores requests that cross a GOAWAY, and Go clients such as the
 * aggregation layer cannot retry a request whose body they have started to send. Holding responses back creates such a moment:
 * the client either waits for them or runs out of streams.
 *
 * @see https://www.rfc-editor.org/rfc/rfc9113#section-6.8
 */
export function beginFarewell(session: Http2Session, openRequests: () => number): Farewell {
  const maxStreams = openRequests() + spareStreams;
  let received = 0;
  let resolve = (): void => {};
  const said = new Promise<void>((done) => {
    resolve = done;
  });
  const say = (): void => {
    for (const timer of timers) clearTimeout(timer);
    session.close();
    resolve();
  };
  // Silence may only mean that one side was stalled. A PING comes back after everything that the client has sent before it.
  const sayIfIdle = (): void => {
    if (session.destroyed) return;
    const before = received;
    session.ping(() => {
      setImmediate(() => (received === before ? say() : sayIfIdle()));
    });
  };
  const quiet = setTimeout(sayIfIdle, quietMs);
  const settled = setTimeout(() => {
    if (openRequests() >= maxStreams) say();
  }, settleMs);
  const timers = [quiet, settled, setTimeout(sayIfIdle, longestMs)];
  session.once("close", say);
  session.settings({ maxConcurrentStreams: maxStreams });
  return {
    said,
    receive() {
      received++;
      quiet.refresh();
      settled.refresh();
    },
    say,
  };
}
