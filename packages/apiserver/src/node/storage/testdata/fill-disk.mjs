/**
 * Works on a storage in the folder of the first argument while another program fills the disk below it, deletes, and then
 * makes room. Prints what became of each step, one JSON value a line.
 */
import { closeSync, openSync, rmSync, writeSync } from "node:fs";
import { join } from "node:path";
import { argv } from "node:process";
import { loadSource } from "./load-source.mjs";

const { openSqliteStorage } = await loadSource("../sqlite-storage.ts");
const folder = argv[2];
const open = () =>
  openSqliteStorage({
    path: join(folder, "objects.db"),
    recordPath: join(folder, "last-revision"),
    reservePath: join(folder, "reserve"),
  });
let storage = await open();
const outcome = async (work) =>
  work().then(
    () => "done",
    ({ code }) => code,
  );
const print = (step, result) => writeSync(1, `${JSON.stringify([step, result])}\n`);
const create = (key) => outcome(() => storage.create(key, new TextEncoder().encode("x".repeat(20_000))));

/** To the last byte, in ever smaller pieces. */
function fillDisk() {
  const file = openSync(join(folder, "other-program"), "w");
  for (let size = 1024 * 1024; size >= 1; ) {
    try {
      if (writeSync(file, new Uint8Array(size)) < size) size = Math.floor(size / 2);
    } catch {
      size = Math.floor(size / 2);
    }
  }
  closeSync(file);
}

print("room before", await outcome(() => storage.assertRoom()));
const keys = Array.from({ length: 200 }, (_, number) => `/${String(number).padStart(3, "0")}`);
for (const key of keys) await storage.create(key, new TextEncoder().encode("x".repeat(2_000)));
fillDisk();
print("room when full", await outcome(() => storage.assertRoom()));
await storage[Symbol.asyncDispose]();
storage = await open();
print("opened when full", (await storage.list("/0")).items.length);
let refused = "done";
for (let number = 0; refused === "done" && number < 1_000; number++) refused = await create(`/more/${number}`);
print("create when full", refused);
for (const round of [keys.slice(0, 100), keys.slice(100)]) {
  const results = new Set();
  for (const key of round)
    results.add(await outcome(async () => storage.delete(key, (await storage.get(key)).revision)));
  print("delete when full", [...results]);
  await storage[Symbol.asyncDispose]();
  storage = await open();
}
print("left", (await storage.list("/0")).items.length);
rmSync(join(folder, "other-program"));
print("room after", await outcome(() => storage.assertRoom()));
print("create after", await create("/after"));
await storage[Symbol.asyncDispose]();
