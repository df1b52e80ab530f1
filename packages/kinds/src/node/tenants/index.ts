/** What `slipway kinds schemas` writes for a kind's tenants. */

export type { OfferedKind } from "../../tenants/offered-kind.ts";
export { crdFolder, tenantFiles } from "../../tenants/tenant-files.ts";
export { findActions } from "./find-actions.ts";
export { readOfferedKinds } from "./read-offered-kinds.ts";
