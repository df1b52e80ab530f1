/** Longer paths are shortened in the middle. Real paths are less than a fifth of this length. */
const maxLength = 1_000;
const shownAtEachEnd = 200;

/**
 * Appends a segment, `.name` or `[0]`. Keys can be huge and every error repeats its path, so long paths are shortened
 * in the middle to keep the response small.
 */
export function extendPath(path: string, part: string): string {
  const extended = path + part;
  if (extended.length <= maxLength) return extended;
  return `${extended.slice(0, shownAtEachEnd)}…${extended.slice(-shownAtEachEnd)}`;
}

/** Returns the path of the field `name` under `path`. `""` is the root. */
export function memberPath(path: string, name: string): string {
  return extendPath(path, path === "" ? name : `.${name}`);
}

export function itemPath(path: string, index: number): string {
  return extendPath(path, `[${index}]`);
}
