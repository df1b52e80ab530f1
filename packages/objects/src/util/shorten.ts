/**
 * Shortens `text` if it exceeds `maxLength`, replacing the middle with the number of characters omitted. Use it when
 * quoting client input in errors.
 */
export function shorten(text: string, maxLength: number): string {
  if (text.length <= maxLength) return text;
  const half = Math.floor(maxLength / 2);
  return `${text.slice(0, half)}… (${text.length - 2 * half} characters left out) …${text.slice(-half)}`.toWellFormed();
}
