/** The equivalent of Go's `time.Duration`. */
export type Nanoseconds = bigint;

/** Go accepts both the micro sign (U+00B5) and the Greek letter mu (U+03BC). */
const units: ReadonlyMap<string, Nanoseconds> = new Map([
  ["ns", 1n],
  ["us", 1_000n],
  ["µs", 1_000n],
  ["μs", 1_000n],
  ["ms", 1_000_000n],
  ["s", 1_000_000_000n],
  ["m", 60_000_000_000n],
  ["h", 3_600_000_000_000n],
]);

/** The largest int64, about 292 years. A negative duration can be one nanosecond longer. */
const longest: Nanoseconds = 2n ** 63n - 1n;

const step = /(\d*)(?:\.(\d*))?([^\d.]*)/uy;

/**
 * Parses a Go duration: `32s`, `1m30s`, `-1.5h`, `0`. Fractions of a nanosecond are truncated.
 *
 * @throws {RangeError} with the same message as Go's time.ParseDuration
 */
export function parseGoDuration(text: string): Nanoseconds {
  const invalid = (): RangeError => new RangeError(`time: invalid duration ${quote(text)}`);
  const unsigned = text.replace(/^[+-]/, "");
  if (unsigned === "0") return 0n;
  if (unsigned === "") throw invalid();
  const limit = text.startsWith("-") ? longest + 1n : longest;
  let total = 0n;
  for (let at = 0; at < unsigned.length; at = step.lastIndex) {
    step.lastIndex = at;
    const [, whole = "", digits = "", unit = ""] = step.exec(unsigned) ?? [];
    // Go ignores fractional digits that would overflow 64 bits.
    const fraction = digits.slice(0, 18);
    if (whole === "" && fraction === "") throw invalid();
    if (unit === "") throw new RangeError(`time: missing unit in duration ${quote(text)}`);
    const factor = units.get(unit);
    if (factor === undefined) throw new RangeError(`time: unknown unit ${quote(unit)} in duration ${quote(text)}`);
    total += BigInt(whole) * factor + (BigInt(fraction) * factor) / 10n ** BigInt(fraction.length);
    if (total > limit) throw invalid();
  }
  return text.startsWith("-") ? -total : total;
}

/** Formats a duration as Go does: `1.5s`, `12.345ms`, `1m0.25s`, `0s`. */
export function formatGoDuration(duration: Nanoseconds): string {
  if (duration < 0n) return `-${formatGoDuration(-duration)}`;
  if (duration === 0n) return "0s";
  if (duration < 1_000n) return `${duration}ns`;
  if (duration < 1_000_000n) return `${decimal(duration, 3)}µs`;
  if (duration < 1_000_000_000n) return `${decimal(duration, 6)}ms`;
  const minutes = duration / 60_000_000_000n;
  const seconds = `${decimal(duration % 60_000_000_000n, 9)}s`;
  if (minutes === 0n) return seconds;
  const hours = minutes / 60n;
  return `${hours === 0n ? "" : `${hours}h`}${minutes % 60n}m${seconds}`;
}

/** Formats `value / 10 ** digits` without trailing zeros. */
function decimal(value: bigint, digits: number): string {
  const text = value.toString().padStart(digits + 1, "0");
  const fraction = text.slice(-digits).replace(/0+$/, "");
  return text.slice(0, -digits) + (fraction === "" ? "" : `.${fraction}`);
}

/** Bytes outside printable ASCII are written in hex, as Go's time package quotes them. */
function quote(text: string): string {
  let quoted = "";
  for (const byte of new TextEncoder().encode(text)) {
    const char = String.fromCharCode(byte);
    if (byte < 0x20 || byte >= 0x7f) quoted += `\\x${byte.toString(16).padStart(2, "0")}`;
    else quoted += char === '"' || char === "\\" ? `\\${char}` : char;
  }
  return `"${quoted}"`;
}
