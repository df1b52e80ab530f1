/**
 * Works around a fault of the first release. Node 20 pauses its HTTP/1.1 parser when a request follows a large answer before the
 * socket has drained. If that request has a large body, the parser fails with `HPE_PAUSED`, and the client gets `ECONNRESET`. Later
 * releases keep their sockets from counting as full. This does the same for the old server, and changes nothing that it stores.
 */

export const losesBodies: readonly string[] = ["8d24727"];

const code = 'import stream from "node:stream"; stream.setDefaultHighWaterMark(false, 2 ** 30);';

/** A flag of Node. */
export const keepingBodies = `--import=data:text/javascript,${encodeURIComponent(code)}`;
