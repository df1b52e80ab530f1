/**
 * Returns the length of `text` without trailing `blanks`. Avoids `/[ ]*$/`, which takes quadratic time on long runs of
 * blanks inside the text.
 */
export function endOfText(text: string, blanks: string): number {
  let end = text.length;
  while (end > 0 && blanks.includes(text.charAt(end - 1))) end -= 1;
  return end;
}
