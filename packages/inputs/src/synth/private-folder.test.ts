import { expect, test } from "vitest";
import { parentFor } from "./private-folder.ts";

test.for([
  ["/home/shop", "/tmp", "/tmp"],
  ["c:\\shop", "C:\\Temp", "C:\\Temp"],
  ["D:\\shop", "C:\\Temp", "D:\\shop\\.slipway"],
  ["\\\\files\\team\\shop", "C:\\Temp", "\\\\files\\team\\shop\\.slipway"],
] as const)("a relative path leads from %s to its private folder", ([cwd, temporary, parent]) => {
  expect(parentFor(cwd, temporary)).toBe(parent);
});
