/** Everything that a command prints passes through here, so names, conditions and events stay text in a terminal. */
import { styleText } from "node:util";
import { escapeControls } from "@slipway/objects/compose";

interface Output {
  write(text: string): void;
}

/** Encloses our own sequences until they are written. It is random, so that no input can contain it. */
const fence = `<${Math.random()}${Math.random()}>`;

/** Returns an output that escapes all control characters, except those of {@link paint} and {@link clearLine}. */
export function inert(output: Output): Output {
  return {
    write(text) {
      const parts = text.split(fence).map((part, index) => (index % 2 === 0 ? escapeControls(part) : part));
      output.write(parts.join(""));
    },
  };
}

/** Styles text for an {@link inert} output. */
export function paint(style: Parameters<typeof styleText>[0], text: string): string {
  const [open, close] = styleText(style, " ").split(" ");
  return `${fence}${open}${fence}${text}${fence}${close}${fence}`;
}

/** Erases the current line of an {@link inert} output. */
export const clearLine: string = `${fence}\r\u001b[K${fence}`;

/** Marks a user's text for an {@link inert} output, so that a command in it is not taken for one that we offer. */
export function verbatim(text: string): string {
  return text.replace(/(?<=kubectl|slipway) /g, `${fence}${fence} `);
}
