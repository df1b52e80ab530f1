export { handOverToHelm, refuseHelmRelease } from "./hand-over.ts";
export { writeHelmChart } from "./helm-chart.ts";
export type { Part } from "./manifests/charts.ts";
export { defaultReplicas } from "./manifests/part-chart.ts";
export { defaultPort, lowestPort } from "./manifests/server-chart.ts";
export { defaultSets, exportPart, preparePart } from "./parts.ts";
export { type PartSettings, readValues } from "./settings.ts";
