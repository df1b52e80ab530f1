import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { parseFrames } from "./stack.ts";

test.for(["/my work/main.ts", "/shop (copy)/main.ts"])("the frames in %s are found", (file) => {
  const frames = [
    `make (${file}:1:2)`,
    `${pathToFileURL(file)}:3:4`,
    `eval (eval at make (${file}:5:6), <anonymous>:1:1)`,
  ];
  expect(parseFrames(["Error: no", ...frames].join("\n    at "))).toEqual([
    { name: "make", file, line: 1, column: 2 },
    { name: "", file, line: 3, column: 4 },
  ]);
});
