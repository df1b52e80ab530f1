/** Reads and writes the archive of a chart. Its files stay in memory, so no path in it can reach the disk. */
import { gunzipSync } from "node:zlib";
import { byCodeUnit } from "@slipway/objects";

/** By path, which begins with the chart's folder. */
export type ChartFiles = ReadonlyMap<string, Buffer>;

const block = 512;
const maxUnpackedMib = 32;
const maxNesting = 8;

/** Subcharts that are archives themselves become folders. */
export function unpackChart(archive: Uint8Array): ChartFiles {
  const files = new Map<string, Buffer>();
  let room = maxUnpackedMib * 2 ** 20;
  const add = (packed: Uint8Array, folder: string | undefined, depth: number): void => {
    if (depth > maxNesting) throw new Error("its subcharts nest too deep");
    const tar = gunzipSync(packed, { maxOutputLength: room });
    room -= tar.length;
    for (const [name, content] of readTar(tar)) {
      const path = folder === undefined ? name : name.replace(/^[^/]*/, () => folder);
      if (/^charts\/[^/]+\.tgz$/.test(pathInChart(path))) add(content, path.slice(0, -".tgz".length), depth + 1);
      else files.set(path, content);
    }
  };
  try {
    add(archive, undefined, 0);
  } catch (cause) {
    const fact = cause instanceof RangeError ? `it has more than ${maxUnpackedMib} MiB` : (cause as Error).message;
    throw new Error(`the chart cannot be unpacked: ${fact}.`, { cause });
  }
  return files;
}

/** The path of a file within its own chart or subchart: `templates/web.yaml`. */
export function pathInChart(path: string): string {
  return path.replace(/^[^/]+\/(?:charts\/[^/]+\/)*/, "");
}

function* readTar(tar: Buffer): Generator<readonly [string, Buffer]> {
  let longName: string | undefined;
  for (let at = 0; at + block <= tar.length && tar[at] !== 0; ) {
    const field = (start: number, length: number): string =>
      tar.toString("utf8", at + start, at + start + length).replace(/\0.*/s, "");
    const [size, type] = [Number.parseInt(field(124, 12), 8), field(156, 1)];
    if (!(size >= 0) || at + block + size > tar.length) throw new Error("it is not a whole tar archive");
    const content = tar.subarray(at + block, at + block + size);
    const name = longName ?? [field(257, 6) === "ustar" && field(345, 155), field(0, 100)].filter(Boolean).join("/");
    longName = undefined;
    if (type === "x") longName = /^\d+ path=(.*)$/m.exec(content.toString())?.[1];
    else if (type === "L") longName = content.toString().replace(/\0.*/s, "");
    else if (type === "0" || type === "") yield [name.replaceAll("\\", "/"), content];
    at += block + Math.ceil(size / block) * block;
  }
}

/** The same files give the same bytes, so importing a chart again makes no new revision. */
export function writeTar(files: ChartFiles): Buffer {
  const entries = [...files.keys()]
    .sort(byCodeUnit)
    .flatMap((path) => [
      ...(Buffer.byteLength(path) > 100 ? entryOf("long-name", "L", Buffer.from(`${path}\0`)) : []),
      ...entryOf(path, "0", files.get(path) as Buffer),
    ]);
  return Buffer.concat([...entries, Buffer.alloc(2 * block)]);
}

function entryOf(name: string, type: string, content: Buffer): Buffer[] {
  const header = Buffer.alloc(block);
  header.write(name, 0, 100);
  header.write("0000644", 100);
  header.write(content.length.toString(8).padStart(11, "0"), 124);
  header.write(`${" ".repeat(8)}${type}`, 148);
  header.write("ustar  ", 257);
  const checksum = header.reduce((sum, byte) => sum + byte, 0);
  header.write(`${checksum.toString(8).padStart(6, "0")}\0`, 148);
  return [header, content, Buffer.alloc((block - (content.length % block)) % block)];
}
