import { expect, test } from "vitest";
import { toStatus } from "./answer.ts";

test("an error from inside says nothing of the inside", () => {
  const status = toStatus(new Error("password is hunter2"), "req-1");
  expect(status).toMatchObject({ code: 500, reason: "InternalError" });
  expect(JSON.stringify(status)).not.toContain("hunter2");
  expect(status.message).toContain("req-1");
});
