/** Running a program, checking its objects and writing them. Nothing here loads a YAML reader before it is needed. */

export { defaultKindModule, findModuleOfKind, mayNameKind } from "../kind-modules/project-kinds.ts";
export type { DefinitionPlaces } from "../program/find-definitions.ts";
export { shortPath } from "../short-path.ts";
export { SynthFailure } from "./failure.ts";
export { findObjectProblems } from "./find-object-problems.ts";
export { loadYaml } from "./load-now.ts";
export { type FileOrder, type Format, formats, orders, planFiles, planStream } from "./output-files.ts";
export { type FolderChange, LIST_FILE, planFolder, readList, writeFolder } from "./output-folder.ts";
export { preloadLibraries } from "./preload.ts";
export { allowable, refuseAllowing, sortProblems } from "./problems.ts";
export { findStaleIndexes } from "./stale-indexes.ts";
export type { Problem, Synthesis } from "./synthesis.ts";
export { findSource, type SynthOptions, type SynthResult, synthesize } from "./synthesize.ts";
export { describeLeftOut, describeLeftovers, describeOverwritten } from "./unlisted-files.ts";
export { useWarningFile } from "./warning-file.ts";
