/** Reads the renamed fields of a served schema, and an instance's own metadata. It is pure, and also runs in the browser. */

export { metadataForRender } from "./render/instance-metadata.ts";
export { parsePath } from "./schema/field-paths.ts";
export { withPresentFieldNames } from "./schema/move-field.ts";
export { type Rename, readSpecNames } from "./schema/served-schema.ts";
