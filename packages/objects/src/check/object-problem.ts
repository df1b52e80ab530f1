/** What {@link ObjectChecker} looks for. */
export type ObjectProblemCode =
  | "INVALID_FIELD"
  | "MISSING_FIELD"
  | "REMOVED_VERSION"
  | "UNKNOWN_FIELD"
  | "UNKNOWN_KIND"
  | "UNMATCHED_SELECTOR"
  | "UNUSED_NAMESPACE";

/** One thing wrong with one object. */
export interface ObjectProblem {
  readonly code: ObjectProblemCode;
  /** `error`: a cluster would reject the object. `warning`: it would be accepted but would not work as intended. */
  readonly severity: "error" | "warning";
  /** The object's index in the input. */
  readonly index: number;
  /** `Kind/namespace/name`. */
  readonly object: string;
  /** As Kubernetes writes it: `spec.ports[0].name`. */
  readonly field: string;
  /** What is wrong there, and what to do about it. */
  readonly fact: string;
}

/** What is wrong with one field. */
export type FieldProblem = Pick<ObjectProblem, "code" | "field" | "fact">;

/** `Deployment/shop/web: spec.replicas: must be an integer, not the string "three".` */
export function formatObjectProblem({ object, field, fact }: ObjectProblem): string {
  return [object, field, fact].filter((part) => part !== "").join(": ");
}
