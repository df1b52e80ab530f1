import { SlipwayError } from "@slipway/objects";
import type { FailureError } from "@slipway/objects/facts";

/** Formats an error for the user: its message and chain of causes, without a stack trace. */
export function formatError(error: unknown): string {
  // Only the type is imported, because `synth` loads this file at each start.
  if (SlipwayError.isSlipwayError(error) && "failure" in error) return `error: ${(error as FailureError).format()}\n`;
  const lines: string[] = [];
  for (let current: unknown = error; current !== undefined; ) {
    const message = current instanceof Error ? current.message : String(current);
    lines.push(lines.length === 0 ? `error: ${message}` : `  because: ${message}`);
    current = current instanceof Error ? current.cause : undefined;
  }
  if (!SlipwayError.isSlipwayError(error) && error instanceof Error && error.stack !== undefined) {
    lines.push("  This is a bug in slipway:", error.stack);
  }
  return `${lines.join("\n")}\n`;
}
