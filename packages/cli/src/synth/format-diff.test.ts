import { formatYamlStream } from "@slipway/objects";
import { expect, test } from "vitest";
import { formatDiff } from "./format-diff.ts";

const diff = (before: string, after: string): string => formatDiff({ action: "update", name: "a", before, after }, "a");

test("the code of a KindDefinition is shown as its hash and size", () => {
  const definition = (code: string): string =>
    formatYamlStream([{ kind: "KindDefinition", spec: { bundle: code.repeat(4096), sourceMap: code.repeat(2048) } }]);
  const text = diff(definition("A"), definition("B"));
  expect(text).toMatch(/^\+ {2}bundle: code \w{7}, 3 KiB\n\+ {2}sourceMap: code \w{7}, 2 KiB$/m);
  expect(text).not.toMatch(/AAAA|BBBB/);
});

test("other line endings are named", () => {
  expect(diff("a: 1\r\n", "a: 1\n")).toBe(
    '--- a\n+++ a\n# Only the line endings differ. If Git converts them, add "* text=auto eol=lf" to .gitattributes.\n',
  );
});
