/**
 * Copies a substring so that V8 can store it with one byte per character. A slice of a two-byte string stays two-byte
 * whatever it contains. If a key is first seen in that form, the JSON of every object with that key becomes two-byte
 * too: twice as large, and slower to build and send.
 */
export function ownText(part: string): string {
  return JSON.parse(JSON.stringify(part));
}
