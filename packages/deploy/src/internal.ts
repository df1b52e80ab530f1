/** What only Slipway's own packages need. */

export { hasRecord, readRecord } from "./inventory/record-store.ts";
export { passwordsOf } from "./model/passwords.ts";
export { findOwningSet } from "./plan/plan.ts";
export { compileReadinessRules } from "./readiness/expression-rules.ts";
