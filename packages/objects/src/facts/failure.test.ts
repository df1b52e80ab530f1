import { expect, test } from "vitest";
import { formatFailure } from "./failure.ts";

test("a failure says what, why, who and what next, each once and on lines of its own", () => {
  const text = formatFailure({
    what: "the release of Site has stopped at shop",
    reason: "RolloutStopped",
    causes: ["Deployment/web crashes.", "Deployment/web crashes."],
    affected: ["The other 2 instances still run the previous revision."],
    steps: [
      { label: "To fix it", text: "publish corrected code" },
      { label: "To see more", text: "slipway explain site/shop" },
    ],
  });
  expect(text).toBe(`the release of Site has stopped at shop (RolloutStopped)

  Deployment/web crashes.

The other 2 instances still run the previous revision.

  To fix it:    publish corrected code
  To see more:  slipway explain site/shop`);
});

test("a part that is empty leaves no gap", () => {
  expect(formatFailure({ what: "it has failed", causes: [] })).toBe("it has failed");
});
