import { escapeControls } from "@slipway/objects/compose";

/** Writes a message to stderr, because stdout may be piped. */
export function report(text: string): void {
  process.stderr.write(`${escapeControls(text)}\n`);
}
