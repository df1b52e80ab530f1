/** Stands for a secret value. It is the same on every run, so that the output can be compared, and has a real one's alphabet. */
export function secretPlaceholderFor(key: string, length = 32): string {
  const hash = [...key].reduce((sum, character) => (sum * 31 + character.charCodeAt(0)) >>> 0, 0);
  const stem = `placeholder${key.replace(/[^A-Za-z0-9]/g, "")}`.slice(0, length - 8).padEnd(length - 8, "0");
  return stem + hash.toString(16).padStart(8, "0");
}
