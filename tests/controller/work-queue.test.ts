import { setImmediate as settled } from "node:timers/promises";
import { WorkQueue } from "@slipway/controller";
import { expect, test } from "vitest";
import { createTestClock } from "../../packages/apiserver/src/testing/test-clock.ts";

test("a key is worked on once at a time, and once more when it was added meanwhile", async () => {
  const worked: string[] = [];
  let finish = (): void => {};
  const work = (key: string): Promise<undefined> => {
    worked.push(key);
    return new Promise((resolve) => {
      finish = () => resolve(undefined);
    });
  };
  const queue = new WorkQueue({ host: createTestClock(new Date()), work, onError: () => {} });
  queue.add("a");
  await settled();
  expect(worked).toEqual([]); // not before the start
  queue.start();
  await settled();
  queue.add("a");
  queue.add("a");
  await settled();
  expect(worked).toEqual(["a"]);
  finish();
  await settled();
  expect(worked).toEqual(["a", "a"]);
  finish();
  await queue.stop();
});

test("after a failure a key is tried again, each time after twice as long", async () => {
  const clock = createTestClock(new Date(0));
  const times: number[] = [];
  const queue = new WorkQueue({
    host: clock,
    work: async () => {
      times.push(clock.now().getTime());
      if (times.length < 4) throw new Error("not yet");
      return undefined;
    },
    onError: () => {},
  });
  queue.start();
  queue.add("a");
  for (let ms = 0; ms < 100; ms++) {
    await settled();
    clock.advance(1);
  }
  expect(times).toEqual([0, 5, 15, 35]);
  await queue.stop();
});

test("namespaces take turns", async () => {
  const worked: string[] = [];
  const work = async (key: string): Promise<undefined> => void worked.push(key);
  const queue = new WorkQueue({ host: createTestClock(new Date()), work, onError: () => {}, workers: 1 });
  for (const key of ["busy/1", "busy/2", "busy/3", "quiet/1", "other/1", "quiet/2"]) queue.add(key);
  expect(queue.length).toBe(6);
  queue.start();
  await settled();
  expect(worked).toEqual(["busy/1", "quiet/1", "other/1", "busy/2", "quiet/2", "busy/3"]);
});
