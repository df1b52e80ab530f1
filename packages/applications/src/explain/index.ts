export { type Explanation, explainObject, type ObjectTree } from "./explain-object.ts";
export { findTarget, parseTarget, spellingsOf } from "./find-target.ts";
