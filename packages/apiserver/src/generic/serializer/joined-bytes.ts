/**
 * Number of characters to join and encode at a time. The garbage collector would have to copy one huge string, whereas
 * chunks of this size die young and the encoded bytes live outside the heap.
 */
const pieceLength = 64 * 1024;

/** Responses above this many bytes are generated as the client reads them, to bound memory use. */
const maxWholeBytes = 32 * 1024 * 1024;

/** Concatenates the strings as UTF-8. Returns one buffer, or a stream if the result is large. */
export function joinedBytes(texts: Iterable<string>): Uint8Array | AsyncIterable<Uint8Array> {
  return joinedPieces(encodedPieces(texts));
}

/** The same for pieces that are already encoded. */
export function joinedPieces(pieces: IterableIterator<Uint8Array>): Uint8Array | AsyncIterable<Uint8Array> {
  const whole: Uint8Array[] = [];
  let length = 0;
  for (let next = pieces.next(); next.done !== true; next = pieces.next()) {
    whole.push(next.value);
    length += next.value.byteLength;
    if (length > maxWholeBytes) return streamed(whole, pieces);
  }
  return joined(whole, length);
}

function* encodedPieces(texts: Iterable<string>): Generator<Uint8Array> {
  const encoder = new TextEncoder();
  let piece: string[] = [];
  let length = 0;
  for (const text of texts) {
    piece.push(text);
    length += text.length;
    if (length < pieceLength) continue;
    yield encoder.encode(piece.join(""));
    piece = [];
    length = 0;
  }
  yield encoder.encode(piece.join(""));
}

async function* streamed(first: Uint8Array[], rest: Iterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  for (let piece = first.shift(); piece !== undefined; piece = first.shift()) yield piece;
  yield* rest;
}

function joined(pieces: readonly Uint8Array[], length: number): Uint8Array {
  const bytes = new Uint8Array(length);
  let at = 0;
  for (const piece of pieces) {
    bytes.set(piece, at);
    at += piece.byteLength;
  }
  return bytes;
}
