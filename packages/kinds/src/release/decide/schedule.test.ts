import { expect, test } from "vitest";
import { scheduleOf } from "../../../../../tests/support/nested-kinds.ts";
import { verificationRequestsFor } from "./schedule.ts";

test("of two releases that ask an instance for its verifications, the one that waits for the answer wins", () => {
  const all = scheduleOf({
    release: { kinds: ["store"] },
    otherRelease: { kinds: ["front"] },
    instances: ["a/shop verifies postponed", "a/store new wave verifies", "a/front"],
  });
  const asked = all.flatMap(({ requests }) => [...requests]).filter(([{ instance }]) => instance.key === "a/store");
  expect(asked.map(([, { when }]) => when)).toEqual(["after", "before"]);
  for (const [{ kind }] of asked) expect(verificationRequestsFor(kind, all).get("a/store")?.when).toBe("after");
});
