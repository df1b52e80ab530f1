/** What `slipway import` needs to pack a chart and to try it as a kind would. Not part of the public surface. */

export { compressCode } from "../../definition/packed-code.ts";
export { pluralOf } from "../../definition/plural.ts";
export { capabilitiesOf } from "../../render/capabilities.ts";
export type { ChartOutput } from "../../render/chart-read.ts";
export { type ChartFiles, pathInChart, unpackChart, writeTar } from "./chart-files.ts";
export { ChartRenderer } from "./chart-renderer.ts";
export { findHelm } from "./find-helm.ts";
export { templatesCalling, withNextRevision, withoutOuterReferences } from "./offline-chart.ts";
