import { type FieldError, formatFieldError } from "@slipway/objects";

/** Something wrong in a definition. */
export interface Finding {
  /** An error keeps the kind or one of its fields from working. With a warning it works, but probably not as intended. */
  readonly severity: "error" | "warning";
  /** Whether the kind is served despite this error. @default false */
  readonly isTolerated?: boolean | undefined;
  /** Continues into the JSON text of the schema: `spec.application.openAPISchema.properties[size].default`. */
  readonly field: string;
  /** Position within the string at `field`, for syntax errors. */
  readonly offset?: number | undefined;
  /** The whole text, including the field. */
  readonly message: string;
}

export function errorAt(field: string, detail: string): Finding {
  return { severity: "error", field, message: `${field}: ${detail}` };
}

export function warningAt(field: string, detail: string): Finding {
  return { ...errorAt(field, detail), severity: "warning" };
}

export function findingOf(error: FieldError): Finding {
  return { severity: "error", field: error.field, message: formatFieldError(error) };
}
