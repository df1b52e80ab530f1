import { expect, test } from "vitest";
import { joinedBytes } from "./joined-bytes.ts";

test.each([
  { title: "nothing", texts: [] },
  { title: "one text", texts: ['{"a":1}'] },
  { title: "a few", texts: ["1", "2", "3"] },
  { title: "more than one piece", texts: Array.from({ length: 50_000 }, (_, index) => `"${index}"`) },
  { title: "texts longer than a piece", texts: ["x".repeat(70_000), "y".repeat(200_000), "z"] },
  { title: "characters of two to four bytes", texts: Array.from({ length: 30_000 }, () => '"é€😀"') },
])("$title", ({ texts }) => {
  const bytes = joinedBytes(texts);
  if (!(bytes instanceof Uint8Array)) throw new Error("a stream");
  expect(new TextDecoder().decode(bytes)).toBe(texts.join(""));
});

test("what is very long is made while it is read", async () => {
  let made = 0;
  const texts = (function* (): Generator<string> {
    for (; made < 1_000; made++) yield "x".repeat(100_000);
  })();
  const bytes = joinedBytes(texts);
  expect(made).toBeLessThan(400);
  let length = 0;
  for await (const piece of bytes as AsyncIterable<Uint8Array>) length += piece.byteLength;
  expect(length).toBe(100_000_000);
});
