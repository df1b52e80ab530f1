import { RootConstruct } from "constructs";
import { expect, test, vi } from "vitest";
import { locationOf, rememberLocation } from "./origin.ts";

test.for([
  ["C:\\shop\\main.ts", "C:\\shop\\main.ts"],
  ["file:///C:/shop/main.mjs", "C:/shop/main.mjs"],
] as const)("on Windows, a construct comes from %s, and not from a library", ([frame, file]) => {
  const construct = new RootConstruct();
  const stack = `Error\n    at make (C:\\shop\\node_modules\\a\\index.js:1:1)\n    at ${frame}:3:5`;
  const capture = vi.spyOn(Error, "captureStackTrace").mockImplementation((calls) => Object.assign(calls, { stack }));
  rememberLocation(construct);
  capture.mockRestore();
  expect(locationOf(construct)).toEqual({ file, line: 3 });
});
