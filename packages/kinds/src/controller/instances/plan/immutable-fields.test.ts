import type { ObjectKey } from "@slipway/objects";
import { expect, test } from "vitest";
import { mayKeepValues } from "./immutable-fields.ts";

test.each([
  ["a stall from before the controller's upgrade", "other", "True", {}, false],
  ["the next revision", "revision", "True", {}, true],
  ["a stall beside kept values", "other", "True", { mayKeepValues: true }, true],
  ["a changed read", "other", "False", {}, true],
])("%s", (_, cause, status, record, expected) => {
  const object = { status: { conditions: [{ type: "Stalled", status, reason: "ApplyFailed" }] } };
  const context = { cause, recorded: new Map([["child", record]]), parent: { object } };
  expect(mayKeepValues("child" as ObjectKey, context as never)).toBe(expected);
});
