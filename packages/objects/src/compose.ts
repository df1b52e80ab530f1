/** The part of the main entry point that `@slipway/core` needs. It loads half as many modules, so programs start sooner. */

export { type Compiled, createValue } from "./compiled.ts";
export { SlipwayError } from "./errors.ts";
export { parseApiVersion } from "./gvk.ts";
export { getMember, isJsonObject, type JsonObject, type JsonValue } from "./json.ts";
export { findJsonProblem } from "./json-problem.ts";
export { maskSecretKey } from "./mask.ts";
export { dns1035Label, dns1123Label, dns1123Subdomain, labelValue, qualifiedName } from "./names.ts";
export { byCodeUnit } from "./order.ts";
export { formatReference, referenceOf } from "./reference.ts";
export { builtInScope } from "./scope.ts";
export { sort } from "./weights.ts";
export { formatYamlKey, formatYamlString } from "./yaml-string.ts";
export { createTidyYamlFormatter, createYamlFormatter } from "./yaml-writer.ts";
