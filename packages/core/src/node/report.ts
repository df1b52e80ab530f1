/** Writes a message to stderr, because stdout may be piped. */
export function report(text: string): void {
  process.stderr.write(`${text}\n`);
}
