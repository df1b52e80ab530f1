import { expect, test } from "vitest";
import { scheduleOf } from "../../../../../tests/support/nested-kinds.ts";
import { statusWritesOf } from "../statuses.ts";

test("a pause keeps the turn of a tree that has half of the release, so that it need not wait for its next window", () => {
  const all = scheduleOf({
    release: { kinds: ["store", "shop"], paused: "store-new" },
    instances: ["shut/shop", "shut/store new wave"],
  });
  expect(statusWritesOf(all).find(({ kind }) => kind.name === "store")).toMatchObject({
    scheduled: { step: { do: "wait", for: "pause" } },
    status: { wave: ["shut/store"], release: { turn: { target: ["store", "shop"] } } },
  });
});
