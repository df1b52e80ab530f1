/** Returns a line for each reason, with the number of its skips. */
export function formatSkips(reasons: readonly string[]): string[] {
  const countOf = (reason: string): number => reasons.filter((each) => each === reason).length;
  return [...new Set(reasons)].map((reason) => `${countOf(reason)} skipped: ${reason}`);
}

/** Finds the lines of {@link formatSkips} in what another run has printed. */
export function parseSkips(output: string): string[] {
  const lines = [...output.matchAll(/^ *(\d+) skipped: (.+)$/gm)];
  return lines.flatMap(([, count, reason = ""]) => Array<string>(Number(count)).fill(reason));
}
