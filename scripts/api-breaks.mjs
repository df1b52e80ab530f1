// @ts-check
/**
 * Compares two API reports. A line that is gone breaks programs, and so does a new required member of an interface that
 * programs may implement.
 *
 * @param {readonly string[]} before
 * @param {readonly string[]} after
 * @param {ReadonlySet<string>} ours the types whose values only Slipway creates
 * @returns {string[]}
 */
export function findBreaks(before, after, ours) {
  const [had, has] = [new Set(before), new Set(after)];
  const interfaces = new Set(before.map((line) => /^(\w+)\./.exec(line)?.[1]));
  const demands = after.filter((line) => {
    const name = /^(\w+)\.(?:\w+|"[^"]*")[:(<]/.exec(line)?.[1];
    return !had.has(line) && name !== undefined && interfaces.has(name) && !ours.has(name);
  });
  return [
    ...before.filter((line) => !has.has(line)).map((line) => `gone or changed: ${line}`),
    ...demands.map((line) => `newly required: ${line}`),
  ];
}
