/** Reads the renamed fields of a served schema. It is pure, and also runs in the browser. */

export { parsePath } from "./schema/field-paths.ts";
export { withPresentFieldNames } from "./schema/move-field.ts";
export { type Rename, readSpecNames } from "./schema/served-schema.ts";
