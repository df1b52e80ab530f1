/** Finds the names of objects and the hosts that are the same in every release. */
import type { KubernetesObject } from "@slipway/objects";
import { groupBy } from "@slipway/objects/facts";
import { byName } from "../chart-trial.ts";
import { entriesOf, type Outline, placeOf } from "./outline.ts";
import type { Prober } from "./prober.ts";
import {
  describeCopy,
  describeSighting,
  fieldsWith,
  isLocal,
  mentionOf,
  traceTexts,
  warningWith,
} from "./sightings.ts";
import { scalarsOf } from "./value-paths.ts";

/** @param second the objects of a release with another name, by `Kind/name` */
export async function warnOfFixedNames(
  prober: Prober,
  second: ReadonlyMap<string, KubernetesObject>,
): Promise<string[]> {
  const fixed = [...byName(prober.output).keys()].filter((object) => second.has(object));
  const namesakes = groupBy(fixed, (object) => object.slice(object.indexOf("/") + 1));
  const valuesOf = await traceTexts(prober, [...namesakes.keys()], /name|prefix|suffix/i);
  const lines = [...namesakes].flatMap(([name, objects]) => [
    ...objects.map((object) =>
      describeSighting({ place: object, values: valuesOf(name, { object, field: "metadata.name", lines: [name] }) }),
    ),
    ...fieldsWith(name, prober.baseline.outline)
      .filter((entry) => !isLocal(entry))
      .map((entry) => describeCopy({ place: placeOf(entry), values: valuesOf(name, entry) })),
  ]);
  return warningWith("it has fixed names, which are the same in every release", lines);
}

/** @param second the objects of a release with another name, by `Kind/name` */
export async function warnOfFixedHosts(
  prober: Prober,
  second: ReadonlyMap<string, KubernetesObject>,
): Promise<string[]> {
  const { outline } = prober.baseline;
  const [routed, again] = [routedHosts(outline), routedHosts(prober.baseline.outlineOf([...second.values()]))];
  const left = replacedDefaults(prober, routed).filter((host) => fieldsWith(host, outline).length > 0);
  const hosts = [...new Set([...routed.filter((host) => again.includes(host)), ...left])];
  const valuesOf = await traceTexts(prober, hosts, /host|domain|fqdn|ur[il]|address/i);
  const lines = hosts.flatMap((host) => [
    host,
    ...fieldsWith(host, outline).map(
      (entry) => `  in ${describeSighting({ place: placeOf(entry), values: valuesOf(host, entry) })}`,
    ),
  ]);
  return warningWith("it has fixed hosts, which are the same in every release", lines);
}

/** The hosts that Ingresses and routes claim. */
function routedHosts(outline: Outline): string[] {
  const hosts = entriesOf(outline).flatMap(({ object, field, lines }) =>
    /^(?:Ingress|\w*Route)\//.test(object) && /^spec\.(?:rules\[\]\.host|hostnames\[\]|host)$/.test(field) ? lines : [],
  );
  return hosts.filter(Boolean);
}

/** The chart's defaults for the hosts that `--values` sets. A second value may still have one of them. */
function replacedDefaults({ chart, given }: Prober, hosts: readonly string[]): string[] {
  const paths = scalarsOf(given).flatMap(({ path, value }) => (hosts.includes(String(value)) ? path : []));
  return scalarsOf(chart.defaults)
    .flatMap(({ path, value }) => (paths.includes(path) && value ? String(value) : []))
    .filter((text) => !hosts.some((host) => mentionOf(text).test(host)));
}
