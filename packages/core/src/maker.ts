import type { IConstruct } from "constructs";
import type { Chart } from "./chart.ts";
import { locationOf } from "./origin.ts";
import type { SynthDocument } from "./render.ts";
import { transformerOf } from "./transformer.ts";
import { findChart } from "./tree.ts";

/** The construct that renders an object. */
export type Maker = Pick<SynthDocument, "path" | "construct">;

/** `shop/web by Deployment, main.ts:12`: the construct, its class, and the line that made it when that is known. */
export function describeMaker({ path, construct }: Maker): string {
  const location = locationOf(construct);
  const place = location === undefined ? "" : `, ${location.file}:${location.line}`;
  return `${path} by ${transformerOf(construct)}${place}`;
}

/** The namespace that the chart of `construct` gives to its objects, if there is one. */
export function inheritedNamespace(construct: IConstruct): string | undefined {
  return (findChart(construct) as Chart | undefined)?.namespace;
}
