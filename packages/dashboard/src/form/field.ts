import type { JsonValue } from "@slipway/objects";
import type { Path } from "./changes.ts";
import type { Problem } from "./problems.ts";
import type { Schema } from "./schema.ts";

/** What all fields of a form share. */
interface Form {
  readonly namespace: string;
  readonly problems: readonly Problem[];
  /** The paths of the fields that come first, in order. */
  readonly order: readonly Path[];
}

export interface FieldProps {
  readonly form: Form;
  readonly path: Path;
  readonly label: string;
  readonly schema: Schema;
  readonly value: JsonValue | undefined;
  /** The value in the cluster. Absent for a new instance, and for a new field of an old one. */
  readonly saved: JsonValue | undefined;
  readonly isRequired: boolean;
  readonly isLocked: boolean;
  readonly onChange: (value: JsonValue | undefined) => void;
}
