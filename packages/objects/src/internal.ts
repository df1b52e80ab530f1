/** What only Slipway's own packages need. */

export type { Termination } from "./cluster/termination.ts";
export { findNameUses } from "./manifests/uses.ts";
export { kindSpellings } from "./meta/kind-spellings.ts";
export { kubernetesVersion } from "./meta/kubernetes-release.ts";
export { andMore, listFirst } from "./util/list-first.ts";
export { hasDuplicateKey } from "./yaml/duplicate-key.ts";
