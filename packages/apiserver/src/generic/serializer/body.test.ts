import { expect, test } from "vitest";
import type { ApiRequest } from "../request/request.ts";
import { BodyMemory, readBody } from "./body.ts";

function requestOf(length: number): ApiRequest {
  const body = (async function* () {
    yield new Uint8Array(length);
  })();
  return { method: "POST", url: "/", headers: {}, body, signal: new AbortController().signal };
}

test("all bodies share a memory: large ones wait their turn, small ones are always read", async () => {
  const memory = new BodyMemory(1_000_000);
  let finish: () => void = () => {};
  const finished = new Promise<void>((resolve) => {
    finish = resolve;
  });
  const read: number[] = [];
  const work = async (request: ApiRequest): Promise<void> => {
    read.push((await readBody(request)).length);
    await finished;
  };
  const first = memory.during("a", requestOf(900_000), work);
  await expect(memory.during("a", requestOf(200_000), readBody)).rejects.toMatchObject({
    status: { code: 429, details: { retryAfterSeconds: 1 } },
  });
  await memory.during("a", requestOf(50_000), readBody);
  finish();
  await first;
  await memory.during("a", requestOf(900_000), readBody); // what the others held is free again
  expect(read).toEqual([900_000]);
});

test("one client cannot hold all the memory for bodies", async () => {
  const memory = new BodyMemory(12_000_000);
  const whileHolding = (client: string, next: () => Promise<unknown>) => () =>
    memory.during(client, requestOf(3_000_000), (request) => readBody(request).then(next));
  const afterThree = (client: string) =>
    whileHolding(
      "a",
      whileHolding(
        "a",
        whileHolding(
          "a",
          whileHolding(client, async () => "read"),
        ),
      ),
    )();
  await expect(afterThree("a")).rejects.toMatchObject({ status: { code: 429 } });
  await expect(afterThree("b")).resolves.toBe("read");
});
