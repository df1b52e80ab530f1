import { expect, test } from "vitest";
import { canAsk } from "./terminal.ts";

test.for([
  ["slipway delete", true, true, {}, true],
  ["slipway delete 2>&1 | tee log", true, false, {}, true],
  ["helm template . | slipway apply -", false, true, {}, true],
  ["a script without a terminal", false, false, {}, false],
  ["CI with a terminal for input", true, false, { CI: "true" }, false],
  ["CI with a terminal for output", false, true, { CI: "true" }, false],
] as const)("whether %s can ask", ([, stdin, stderr, env, expected]) => {
  const streams = { stdin: { isTTY: stdin }, stderr: { isTTY: stderr }, env };
  expect(canAsk(streams, () => true)).toBe(expected);
  expect(canAsk(streams, () => false)).toBe(stdin && stderr);
});
