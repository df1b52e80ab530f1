/** Kubernetes' limits in characters: for all warnings in a response, and for each one if the total is exceeded. */
const maxTotal = 4096;
const maxEach = 256;
/** Each header line has an overhead, which Kubernetes does not count. */
const maxLines = 256;

/**
 * Formats `Warning` headers with code 299, no agent and quoted text (RFC 7234, 5.5; KEP-1693). Clients reject long
 * headers, so if the total is too long, each warning is truncated and any that still do not fit are dropped.
 */
export function warningHeaders(texts: readonly string[]): { readonly warning?: readonly string[] } {
  if (texts.length === 0) return {};
  const total = texts.reduce((sum, text) => sum + text.length, 0);
  const lines: string[] = [];
  let written = 0;
  for (const text of texts.slice(0, maxLines)) {
    if (written >= maxTotal) break;
    const shown = total > maxTotal ? [...text.slice(0, 2 * maxEach)].slice(0, maxEach).join("") : text;
    written += shown.length;
    // Control characters would end the header line.
    const quoted = shown
      .replace(/\p{Cc}/gu, " ")
      .replaceAll("\\", "\\\\")
      .replaceAll('"', '\\"');
    lines.push(`299 - "${quoted}"`);
  }
  return { warning: lines };
}
