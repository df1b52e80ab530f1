export { suggest } from "../util/suggest.ts";
export type { CustomObject } from "./check-objects.ts";
export {
  type CheckOptions,
  checkObjects,
  type FindErrors,
  ObjectChecker,
  type WrittenObject,
} from "./check-objects.ts";
export type { CustomCheck, CustomFindings, DefinedKind, ReadCustomSchema } from "./custom-kinds.ts";
export { readKindDefinition } from "./custom-kinds.ts";
export { findNearMisses, type NearMiss } from "./near-misses.ts";
export { formatObjectProblem, type ObjectProblem, type ObjectProblemCode } from "./object-problem.ts";
export { structOf } from "./shape.ts";
