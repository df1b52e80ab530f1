import { mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { decodeText, readTextFile, readTextFileSync, readTextStream } from "./text-file.ts";

const text = "a: grüezi 🚢\nb: 2\n";
const wide = (content: string) => Buffer.from(content, "utf16le");
const source = "f.yaml";

test.for<[string, Buffer]>([
  ["UTF-8", Buffer.from(text)],
  ["UTF-8 with a mark", Buffer.from(`\ufeff${text}`)],
  ["UTF-16", wide(`\ufeff${text}`)],
  ["UTF-16, big-endian", wide(`\ufeff${text}`).swap16()],
  ["CR line ends", Buffer.from(text.replaceAll("\n", "\r"))],
])("reads %s", ([, bytes]) => {
  expect(decodeText(bytes, { source })).toBe(text);
});

test.for<[string, Buffer]>([
  ["f.yaml:2: this is not UTF-8. Save the file as UTF-8.", Buffer.from("a: 1\nb: é\n", "latin1")],
  ["UTF-16 without a byte order mark", wide(text)],
  ["UTF-16 without a byte order mark", wide(text).swap16()],
  ["this is UTF-32", Buffer.from("fffe000061000000", "hex")],
  ["begins as UTF-16", Buffer.concat([wide(`\ufeff${text}`), Buffer.from("c")])],
])("refuses with: %s", ([message, bytes]) => {
  expect(() => decodeText(bytes, { source })).toThrow(message);
});

test("refuses a file of 600 MB by its size, and a stream that never ends", async () => {
  const folder = mkdtempSync(join(tmpdir(), "slipway-text-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, source);
  writeFileSync(path, "");
  truncateSync(path, 600_000_000);
  const message = "f.yaml: it is larger than the limit of 256 MiB.";
  expect(() => readTextFileSync(path)).toThrow(message);
  await expect(readTextFile(path)).rejects.toThrow(message);
  async function* endless() {
    for (const chunk = new Uint8Array(1 << 20); ; ) yield chunk;
  }
  await expect(readTextStream(endless(), { source })).rejects.toThrow(message);
});
