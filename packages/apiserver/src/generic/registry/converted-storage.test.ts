import { expect, test } from "vitest";
import { createMemoryStorage } from "../storage/memory-storage.ts";
import { ConvertedStorage } from "./converted-storage.ts";

test("changes that wait for conversion are limited by their size", async () => {
  await using stored = createMemoryStorage();
  await using converted = new ConvertedStorage(stored, "/a/", {
    showNow: () => undefined,
    show: async (values) => values,
    store: async (value) => value,
  });
  converted.follow("/a/", () => {});
  const mebibyte = new Uint8Array(1024 * 1024);
  const write = async (name: string): Promise<void> => {
    for (let index = 0; index < 20; index++) await stored.create(`/a/${name}-${index}`, mebibyte);
  };
  await write("converted");
  await converted.settled();
  await write("waiting");
  expect(converted.isLost).toBe(false);
  await write("too-much");
  expect(converted.isLost).toBe(true);
});
