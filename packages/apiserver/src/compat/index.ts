/** What the adapters of other packages need. */
export type { Resource } from "./resource.ts";
export { resourceOf } from "./resource-of.ts";
export type { RestStorage } from "./rest.ts";
export type { ApiServer } from "./server.ts";
