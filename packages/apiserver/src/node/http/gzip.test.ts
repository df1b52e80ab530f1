import { gunzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { createGzip } from "./gzip.ts";

const text = "naïve 日本 ".repeat(50_000);

test("what comes out is read back as what went in, and is shorter", async () => {
  const compress = createGzip();
  for (const body of [text, Buffer.from(text)]) {
    const packed = await compress(body);
    expect(gunzipSync(packed).toString("utf8") === text).toBe(true);
    expect(packed.byteLength).toBeLessThan(text.length / 10);
  }
});

test("the same bytes are compressed once as long as somebody has them", async () => {
  const compress = createGzip();
  const bytes = Buffer.from(text);
  expect(await compress(bytes)).toBe(await compress(bytes));
  expect(await compress(Buffer.from(text))).not.toBe(await compress(bytes));
});
