import { expect, test } from "vitest";
import { findBreaks } from "../../scripts/api-breaks.mjs";

const before = ["Options.port: number", "Server.close(): void", "start(options: Options): Server"];
const breaks = (after: string[]) => findBreaks(before, after, new Set(["Server"]));

test("a line that is gone or changed is a break, and so is a new required option", () => {
  expect(breaks(["Options.host: string", ...before.slice(0, 2), "start(): Server"])).toEqual([
    "gone or changed: start(options: Options): Server",
    "newly required: Options.host: string",
  ]);
});

test("new exports, optional members and members of what only Slipway creates are not", () => {
  const added = ["stop(): void", "Other.name: string", "Options.host?: string", "Server.url: string"];
  expect(breaks([...before, ...added])).toEqual([]);
});
