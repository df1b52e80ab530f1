/** Flags, a quoted run, an escape, a character class, a counted repetition, or any other character. */
const token =
  /\(\?[a-zU-]*\)|\\Q.*?(?:\\E|$)|\\[pPx]\{\w{1,40}\}|\\.|\[\^?\]?(?:\[:\^?\w+:\]|\\.|[^\]])*\]?|\{(\d+)(?:,(\d*))?\}|./gs;

/** RE2 rejects a higher count as a syntax error. */
const maxCount = 1_000;

/**
 * Roughly how many instructions a regular expression compiles to. RE2 expands `x{1000}` into a thousand copies, so a short
 * pattern can take seconds and gigabytes to compile; this estimate takes linear time.
 */
export function expandedPatternSize(source: string): number {
  const groupStarts: number[] = [];
  let size = 0;
  let lastSize = 0;
  for (const [text, least, most] of source.matchAll(token)) {
    if (least !== undefined) {
      const added = lastSize * Math.max(Math.min(Number(most || least), maxCount) - 1, 0);
      size += added;
      lastSize += added;
      continue;
    }
    // These match nothing, so a repetition after them applies to the item before them.
    if (text.startsWith("(?") || text === "\\Q\\E") continue;
    if (text === "(") groupStarts.push(size);
    size += text.startsWith("\\Q") ? text.length : 1;
    lastSize = text === ")" ? size - (groupStarts.pop() ?? 0) : "*+?".includes(text) ? lastSize + 1 : 1;
  }
  return size;
}
