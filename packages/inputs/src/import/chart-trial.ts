/** Renders a chart as a kind would, for what `slipway import` says about it. */
import { resolve } from "node:path";
import { gzipSync } from "node:zlib";
import { formatChartUrl } from "@slipway/core/internal";
import { type ChartFiles, type ChartOutput, ChartRenderer, capabilitiesOf, writeTar } from "@slipway/kinds/helm";
import { formatJson, isJsonObject, type JsonObject, type KubernetesObject } from "@slipway/objects";
import { mergeValues } from "@slipway/objects/internal";
import { readTextFileSync } from "@slipway/objects/node";
import { readYamlDocuments } from "@slipway/objects/yaml";
import type { InputHost } from "../host.ts";
import { usage } from "../usage.ts";

/** The name of the release in the trial render. */
export const trialRelease = "release-name";

/** Resolves to the output, or to why there is none. */
export type Trial = (
  files: ChartFiles,
  options?: {
    readonly releaseName?: string;
    readonly namespace?: string;
    /** In place of those of `--values`. */
    readonly values?: JsonObject;
    readonly isOnce?: boolean;
  },
) => Promise<ChartOutput | string>;

export function createTrial(given: JsonObject, host: InputHost, onProgress?: (renders: number) => void): Trial {
  let renders = 0;
  const renderer = new ChartRenderer({ path: host.env.PATH ?? "", signal: host.interrupted });
  const archives = new WeakMap<ChartFiles, string>();
  // Routine renders run two at a time.
  const common = { label: "trial", capabilities: capabilitiesOf(), isRoutine: true, namesTemplates: true };
  return async (files, { values = given, ...options } = {}) => {
    const archive =
      archives.get(files) ?? formatChartUrl(common.label, gzipSync(writeTar(files), { level: 1 }).toString("base64"));
    archives.set(files, archive);
    const result = await renderer.render({
      ...common,
      archive,
      values: formatJson(values),
      releaseName: trialRelease,
      namespace: "default",
      ...options,
    });
    host.interrupted.throwIfAborted();
    onProgress?.(++renders);
    return result;
  };
}

/** Merges values files. The last one wins. */
export function readValues(files: readonly string[], cwd: string): JsonObject {
  const documents = files.flatMap((source) =>
    readYamlDocuments(readTextFileSync(resolve(cwd, source), { source }), { source }).map(({ value }) => {
      if (value === null || isJsonObject(value)) return value ?? {};
      throw usage(`${source}: expected a mapping of the chart's values, such as "replicaCount: 2".`);
    }),
  );
  return mergeValues(...documents);
}

/** The objects of an output by `Kind/name`, without those whose names are random. */
export function byName({ objects, repeated = objects }: ChartOutput): ReadonlyMap<string, KubernetesObject> {
  const nameOf = ({ kind, metadata }: KubernetesObject): string => `${kind}/${metadata.name}`;
  const again = new Set(repeated.map(nameOf));
  return new Map(
    objects.flatMap((each) => (each.metadata.name && again.has(nameOf(each)) ? [[nameOf(each), each]] : [])),
  );
}
