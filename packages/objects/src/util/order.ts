/** Slipway's standard string comparator. Compares UTF-16 code units, so the order is the same on every machine. */
export function byCodeUnit(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
