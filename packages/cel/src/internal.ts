/** The types and values from which admission builds its own CEL environments. Not for users. */

export { type DeclaredType, declareType, structsIn } from "./declared-type.ts";
export type { StructTypes } from "./environment.ts";
export {
  type AccessCheck,
  type AccessQuestion,
  authorizerType,
  authorizerValue,
  resourceCheckType,
  resourceCheckValue,
} from "./functions/authorizer.ts";
export { MAX_MILLISECONDS } from "./limits.ts";
export { mutationEnvironment, StructValue } from "./mutation.ts";
export { COST_PER_STEP } from "./rules.ts";
export { listOf, mapOf, structType, Type, types } from "./type.ts";
export { EvaluationError, formatValue, List, Mapping, typeOf, Unsigned } from "./value.ts";
