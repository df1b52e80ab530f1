/** The characters that a terminal obeys: all controls but the tab, the line feed and the CR before a line feed. */
const controlCharacters = /[^\P{Cc}\t\n\r]|\r(?!\n)/gu;

/** Writes control characters as JSON does, so that text cannot move the cursor or change colours. */
export function escapeControls(text: string): string {
  return text.replace(controlCharacters, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`);
}
