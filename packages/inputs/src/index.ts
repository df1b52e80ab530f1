/** Reading programs, manifests, charts, kustomizations, CUE and kind modules as objects. */
export type { InputHost } from "./host.ts";
export { findAllKindModules, findKindModules, findStandInModules, isSourceFile } from "./kind-modules/find-modules.ts";
export {
  describeKind,
  isKindModule,
  readConfig,
  readConfigFile,
  readText,
  unusedConfig,
} from "./kind-modules/kind-module.ts";
export { lintKindModule } from "./kind-modules/lint-module.ts";
export { loadKind } from "./kind-modules/load-kinds.ts";
export {
  defaultKindModule,
  findKindFolders,
  findModuleOfKind,
  mayNameKind,
  missingInput,
} from "./kind-modules/project-kinds.ts";
export { warningsTo } from "./kind-modules/trial-warnings.ts";
export { defaultProgram } from "./program/default-program.ts";
export { readImportedDefinitions } from "./program/imported-definitions.ts";
export { coreSpecifier, findInstalled, findOwnLibrary } from "./program/libraries.ts";
export { readChartNotes } from "./read/chart-notes.ts";
export { findDefinitionFiles } from "./read/definition-files.ts";
export { nameOfInput } from "./read/name-of-input.ts";
export type { ChartOptions, InputOptions } from "./read/options.ts";
export { parseManifests } from "./read/parse-manifests.ts";
export { namesProgram } from "./read/program.ts";
export { readInput } from "./read/read-input.ts";
export { readRegularFile } from "./read/regular-file.ts";
export { findRenderedInput } from "./read/rendered-input.ts";
export { missingTool, runTool, toolFailure } from "./read/run-tool.ts";
export { shortPath } from "./short-path.ts";
export { allowable, refuseAllowing } from "./synth/problems.ts";
