/**
 * A file with the code that V8 has compiled for the chunks of the bundle. It starts with a table that has a row for each
 * chunk: the position, length and checksum of its code. V8 trusts saved code, and aborts the process if it is damaged.
 */
const fs = process.getBuiltinModule("node:fs");

const ROW_BYTES = 12;

export class CodeCache {
  readonly #path: string;
  readonly #chunks: number;
  #opened: { readonly file: number; readonly size: number; readonly table: Buffer } | undefined;

  constructor(path: string, chunks: number) {
    this.#path = path;
    this.#chunks = chunks;
    this.#open();
  }

  /** Returns `undefined` if the chunk's code is absent or damaged. */
  read(chunk: number): Buffer | undefined {
    if (this.#opened === undefined) return undefined;
    const { file, size, table } = this.#opened;
    try {
      const length = table.readUInt32BE(chunk * ROW_BYTES + 4);
      if (length === 0 || length > size) return undefined;
      const code = readRange(file, table.readUInt32BE(chunk * ROW_BYTES), length);
      return checksumOf(code, chunk) === table.readUInt32BE(chunk * ROW_BYTES + 8) ? code : undefined;
    } catch {
      return undefined;
    }
  }

  /** Replaces the file. A chunk for which there is no new code keeps what it has. */
  update(newCodeOf: (chunk: number) => Buffer | undefined): void {
    const codes = Array.from({ length: this.#chunks }, (_, chunk) => newCodeOf(chunk) ?? this.read(chunk));
    if (this.#opened !== undefined) fs.closeSync(this.#opened.file); // Windows does not replace an open file
    writeIfPossible(this.#path, pack(codes));
    this.#open();
  }

  #open(): void {
    try {
      const file = fs.openSync(this.#path, "r");
      this.#opened = { file, size: fs.fstatSync(file).size, table: readRange(file, 0, this.#chunks * ROW_BYTES) };
    } catch {
      this.#opened = undefined;
    }
  }
}

function pack(codes: readonly (Buffer | undefined)[]): Buffer {
  const table = Buffer.alloc(codes.length * ROW_BYTES);
  let position = table.length;
  for (const [chunk, code] of codes.entries()) {
    if (code === undefined) continue;
    table.writeUInt32BE(position, chunk * ROW_BYTES);
    table.writeUInt32BE(code.length, chunk * ROW_BYTES + 4);
    table.writeUInt32BE(checksumOf(code, chunk), chunk * ROW_BYTES + 8);
    position += code.length;
  }
  return Buffer.concat([table, ...codes.filter((code) => code !== undefined)]);
}

/** Returns fewer bytes if the file ends early. */
export function readRange(file: number, position: number, length: number): Buffer {
  const bytes = Buffer.allocUnsafe(length);
  return bytes.subarray(0, fs.readSync(file, bytes, 0, length, position));
}

/** It covers the chunk's number, because V8 would take the code of any source with the same length. */
function checksumOf(code: Buffer, chunk: number): number {
  return process.getBuiltinModule("node:zlib").crc32(code, chunk);
}

/** Atomic, because other commands may be reading the file. A cache that cannot be written fails no command. */
function writeIfPossible(file: string, content: Buffer): void {
  const draft = `${file}.${process.pid}`;
  try {
    try {
      fs.writeFileSync(draft, content);
      fs.renameSync(draft, file);
    } finally {
      fs.rmSync(draft, { force: true });
    }
  } catch {
    // The next run tries again.
  }
}
