import type { JsonObject } from "@slipway/objects";
import type { ObjectProblem } from "@slipway/objects/check";
import type { StructuralSchema } from "@slipway/objects/schema";

interface ChildProblem extends Omit<ObjectProblem, "object" | "code"> {
  readonly code: ObjectProblem["code"] | "UNMATCHED_REFERENCE";
}

/** Validates children as a server would. The caller brings it, because this package does not have the server's rules. */
export interface ChildChecker {
  check(children: readonly JsonObject[]): readonly ChildProblem[];
  /** The schema of a child, or `undefined` for a custom kind whose definition is not at hand. */
  schemaOf(child: JsonObject): StructuralSchema | undefined;
}
