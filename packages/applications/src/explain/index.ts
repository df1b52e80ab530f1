export { type Explanation, explainObject, type ObjectTree, verdictOf } from "./explain-object.ts";
export { findTarget, parseTarget, spellingsOf } from "./find-target.ts";
