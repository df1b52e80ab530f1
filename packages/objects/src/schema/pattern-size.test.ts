import { RE2JS } from "re2js";
import { expect, test } from "vitest";
import { expandedPatternSize } from "./pattern-size.ts";

test.for([
  "^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$",
  "(a?){100}",
  "((abc){10}d){10,}",
  "(abcdefgh[)][])][[:alpha:])]\\)){100}",
  "(abcdefgh)(?i){100}",
  "(abcdefgh)*\\Q\\E{100}",
  "(\\Q)))))))))\\E){100}",
  "abc\\x{1000}",
])("the estimate for %s is close to the compiled size", (source) => {
  const ratio = expandedPatternSize(source) / RE2JS.compile(source).programSize();
  expect(ratio).toBeGreaterThan(0.4);
  expect(ratio).toBeLessThan(2);
});
