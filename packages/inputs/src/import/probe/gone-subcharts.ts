/** Finds the subcharts that made objects in a chart's earlier version, and that the next one lacks. */
import type { KubernetesObject } from "@slipway/objects";
import type { ChartValues } from "../chart-values.ts";
import { subchartsOf } from "../subcharts.ts";
import type { Prober } from "./prober.ts";

interface GoneSubchart {
  /** That of its values. */
  readonly path: string;
  readonly objects: readonly KubernetesObject[];
}

export function findGoneSubcharts({ chart, given, output }: Prober, after: Prober): GoneSubchart[] {
  return subchartsOf(chart, given).flatMap(({ keys }) => {
    const isOutermost = hasSubchart(after.chart, keys.slice(0, -1));
    if (hasSubchart(after.chart, keys) || !isOutermost) return [];
    const folder = keys.map((key) => `charts/${key}/`).join("");
    const objects = output.objects.filter((_, at) =>
      output.templates?.[at]?.replace(/^[^/]*\//, "").startsWith(folder),
    );
    return objects.length > 0 ? { path: keys.join("."), objects } : [];
  });
}

function hasSubchart(chart: ChartValues | undefined, [key, ...rest]: readonly string[]): boolean {
  return chart !== undefined && (key === undefined || hasSubchart(chart.subcharts.get(key), rest));
}
