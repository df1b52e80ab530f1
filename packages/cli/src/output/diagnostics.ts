import type { Diagnostic } from "@slipway/objects/diagnostics";

/** One line for each, as compilers print them, and then the totals. */
export function formatDiagnostics(
  diagnostics: readonly Diagnostic[],
  checked: string,
  unchecked: readonly Pick<Diagnostic, "file" | "line" | "column" | "message">[] = [],
): string {
  const errors = diagnostics.filter(({ severity }) => severity === "error").length;
  const notes = unchecked.map((each) => ({ ...each, severity: "note" }));
  const caveat = notes.length === 0 ? "" : ", but some code was not checked";
  const lines = [...diagnostics, ...notes].map(
    ({ file, line, column, severity, message }) =>
      `${file === "" ? "" : `${file}:${line}:${column}: `}${severity}: ${message}\n`,
  );
  return `${lines.join("")}${checked}: ${counted(errors, "error")}, ${counted(diagnostics.length - errors, "warning")}${caveat}\n`;
}

export function counted(amount: number, noun: string): string {
  return `${amount} ${noun}${amount === 1 ? "" : "s"}`;
}
