/** A test with many long cases, such as seeds or earlier releases, runs those that `SLIPWAY_CASES` lists, with commas between them. */
export const namedCases: readonly string[] | undefined = process.env.SLIPWAY_CASES?.match(/[^\s,]+/g) ?? undefined;

/** Without that variable, every case is chosen. */
export function isChosen(name: string): boolean {
  return namedCases?.includes(name) ?? true;
}
