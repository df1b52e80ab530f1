import { BoundedCache } from "@slipway/objects";
import { expandedPatternSize } from "@slipway/objects/schema";
import { RE2JS } from "re2js";
import { checkTimeNow, LimitExceeded } from "./limits.ts";

const MAX_SOURCE_LENGTH = 10_000;
/** In instructions. Real patterns need a few hundred. */
const MAX_PROGRAM_SIZE = 50_000;
/** Instructions times characters: the worst case of one match, which cannot be interrupted. */
const MAX_MATCH_STEPS = 50_000_000;

/** Cached because expressions often apply the same few patterns to every item of a list. */
const patterns = new BoundedCache<RE2JS | string>(4 * MAX_PROGRAM_SIZE, (compiled) =>
  typeof compiled === "string" ? compiled.length : compiled.programSize(),
);

/** Compiles a regular expression in RE2 syntax. Returns RE2's error message if it is invalid. */
export function compilePattern(source: string): RE2JS | string {
  checkTimeNow();
  let compiled = patterns.get(source);
  if (compiled === undefined) {
    compiled = compile(source);
    patterns.set(source, compiled);
  }
  return compiled;
}

/**
 * Compiles a pattern that is about to be matched against `text`. Kubernetes charges for the length of a pattern, but the time
 * depends on its compiled size, which can be a thousand times larger.
 *
 * @throws {LimitExceeded} if the match could block the process
 */
export function patternFor(text: string, source: string): RE2JS | string {
  const compiled = compilePattern(source);
  if (typeof compiled !== "string" && compiled.programSize() * text.length > MAX_MATCH_STEPS) throw new LimitExceeded();
  return compiled;
}

function compile(source: string): RE2JS | string {
  if (source.length > MAX_SOURCE_LENGTH || expandedPatternSize(source) > MAX_PROGRAM_SIZE) {
    return "error parsing regexp: expression too large";
  }
  try {
    return RE2JS.compile(source);
  } catch (error) {
    return error instanceof Error ? error.message : "error parsing regexp";
  }
}
