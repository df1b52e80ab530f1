import type { KindPreview } from "@slipway/kinds/controller";
import { printable } from "@slipway/kinds/operations";

export function formatIgnoredValues(kind: string, { ignoredValues = [] }: KindPreview): readonly string[] {
  return ignoredValues.map(({ chart, paths }) => {
    const them = paths.length === 1 ? "it" : "them";
    const fact = `${kind} passes ${paths.join(", ")}, but the chart ${chart} no longer declares ${them}, and renders the same without ${them}`;
    return printable(`Warning: ${fact}. Look for new names in the chart's values.`);
  });
}
