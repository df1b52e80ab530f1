/** Stands in for `slipway/core` and `cdk8s` in a bundle. */
import { Yaml as CoreYaml } from "@slipway/core";
import { unavailable } from "./host.ts";

// biome-ignore lint/performance/noReExportAll: it must have whatever core has
export * from "@slipway/core";

export { defineHelmChart } from "./helm-chart.ts";

export const Helm: unknown = unavailable(
  "Helm",
  "a render cannot run programs. Run slipway import CHART, and use the class that it writes.",
);

export const Include: unknown = unavailable(
  "Include",
  "a render has no files or network. Import the manifests as JSON, and create an ApiObject for each.",
);

/** Writes plain JSON data, for which core needs no YAML library. A value that occurs twice is written twice. */
function stringify(...documents: unknown[]): string {
  const asJson = (document: unknown): unknown => JSON.parse(JSON.stringify(document, (_, value) => value ?? null));
  return CoreYaml.stringify(...documents.map((document) => (document === undefined ? document : asJson(document))));
}

const NO_FILES = 'a render has no files or network. Use Yaml.stringify, or parse from the package "yaml".';

export const Yaml: object = {
  stringify,
  formatObjects: (documents: unknown[]) => stringify(...documents),
  load: unavailable("Yaml.load", NO_FILES),
  save: unavailable("Yaml.save", NO_FILES),
  tmp: unavailable("Yaml.tmp", NO_FILES),
};
