/** Tells the hosts that a chart serves from those of other systems. */
import { mergeValues } from "@slipway/objects/internal";
import { entriesOf, type Outline } from "./outline.ts";
import type { Prober } from "./prober.ts";
import { type Leaf, scalarsOf, wordsOf } from "./value-paths.ts";

/** The hosts that Ingresses and routes claim. */
export function routedHosts(outline: Outline): string[] {
  const hosts = entriesOf(outline).flatMap(({ object, field, lines }) =>
    /^(?:Ingress|\w*Route)\//.test(object) && /^spec\.(?:rules\[\]\.host|hostnames\[\]|host)$/.test(field) ? lines : [],
  );
  return [...new Set(hosts)].filter(Boolean);
}

/** Whether a credential stands beside an address outside the chart, as `db.password` beside `db.host`, or `dbPassword` beside `dbUrl`. */
export function isForOtherHost(credential: Leaf, { chart, given, baseline }: Prober): boolean {
  const subjectOf = ({ path }: Leaf): string =>
    wordsOf(path)
      .join(" ")
      .replace(/(?:(?:^| )(?:api|auth|access|secret|base))*(?:^| )\w+$/, "");
  const subject = subjectOf(credential);
  return (
    subject !== "" &&
    scalarsOf(mergeValues(chart.defaults, given)).some(
      (leaf) =>
        /(?:host|hostname|url|uri|endpoint)$/i.test(leaf.path) &&
        subjectOf(leaf) === subject &&
        isOutside(String(leaf.value), baseline.outline),
    )
  );
}

function isOutside(address: string, outline: Outline): boolean {
  const host = address.replace(/^[\w:+-]*\/\/(?:[^/]*@)?/, "").replace(/[:/].*/, "");
  if (/^(?:localhost|127\.0\.0\.1|0\.0\.0\.0|)$|\{\{/.test(host) || routedHosts(outline).includes(host)) return false;
  return !outline.has(`Service/${host.replace(/\.default$|\.[\w-]+\.svc\b.*/, "")}`);
}
