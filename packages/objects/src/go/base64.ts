const lineBreaks = /[\r\n]*/y;

/** Returns the offset at which Go's base64 decoder fails; `undefined` for valid input. Line breaks are allowed. */
export function firstWrongInBase64(text: string): number | undefined {
  const clean = text.replace(/[\r\n]/g, "");
  if (/^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/.test(clean)) return undefined;
  const wrong = text.search(/[^A-Za-z0-9+/\r\n]/);
  const end = wrong === -1 ? text.length : wrong;
  const inGroup = text.slice(0, end).replace(/[\r\n]/g, "").length % 4;
  if (wrong === -1) return end - inGroup;
  return text[wrong] === "=" && inGroup >= 2 ? wrongAfter(text, wrong, 4 - inGroup) : wrong;
}

/** Returns the error offset for padding that starts at `first` and should end the input after `count` characters. */
function wrongAfter(text: string, first: number, count: number): number {
  const next = afterBreaks(text, first + 1);
  if (count === 1) return next;
  if (next === text.length) return next;
  return text[next] === "=" ? afterBreaks(text, next + 1) : next - 1;
}

function afterBreaks(text: string, at: number): number {
  lineBreaks.lastIndex = at;
  return at + (lineBreaks.exec(text)?.[0].length ?? 0);
}
