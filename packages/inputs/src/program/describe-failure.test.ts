import { expect, test } from "vitest";
import { describeFailure } from "./describe-failure.ts";

const describeStack = (stack: string): string =>
  describeFailure(Object.assign(new Error("no"), { stack }), process.cwd(), "C:\\slipway");

test.for(["C:\\shop (copy)\\main.ts", "d:/shop/main.ts", "\\\\files\\shop\\main.ts"])(
  "an exception in %s has its line, and no frames of libraries",
  (file) => {
    const frames = [
      "check (C:\\shop\\node_modules\\a\\index.js:9:9)",
      `make (${file}:1:2)`,
      `async ${file}:3:4`,
      "run (C:\\slipway\\run.js:5:6)",
    ];
    expect(describeStack(["Error: no", ...frames].join("\n    at "))).toBe(
      `error: ${file}:1:2: no\n    at make (${file}:1:2)\n    at ${file}:3:4`,
    );
  },
);

test("a syntax error has its place on Windows", () => {
  expect(describeStack("C:\\shop\\main.js:3\na b\n  ^\n")).toBe("error: C:\\shop\\main.js:3:3: no");
});
