/** The change in requested CPU, memory and storage, for one instance and for all. */
import { type RequestChange, sumRequests } from "@slipway/deploy/engine";
import type { InstancePreview } from "@slipway/kinds/controller";
import { countInstances } from "@slipway/kinds/operations";
import { groupBy } from "@slipway/objects/facts";
import { andMore } from "@slipway/objects/internal";
import { clustersOf, type Line, type Part } from "../plan/lines.ts";

/** Tenants choose their sizes, so only the most frequent ones are listed. */
const maxSizes = 3;

/** The member `requests` of a kind in `-o json`. */
export function totalRequests(
  instances: readonly Pick<InstancePreview, "requests">[],
): Pick<InstancePreview, "requests"> {
  const requests = sumRequests(instances.flatMap((each) => each.requests ?? []));
  return requests.length === 0 ? {} : { requests };
}

export function requestLines(
  parts: readonly Part<{ readonly instances: readonly InstancePreview[] }>[],
): readonly Line[] {
  const instances = parts.flatMap(({ of, value }) => value.instances.map(({ requests }) => ({ of, requests })));
  const changing = instances.filter(({ requests }) => requests !== undefined);
  const sizes = [...groupBy(changing, formatRequests)].sort(([, a], [, b]) => b.length - a.length);
  const total = `${formatRequests(totalRequests(changing)) || "no change"} in total (${countInstances(changing.length)})`;
  const hidden = sizes.slice(maxSizes).flatMap(([, some]) => some);
  return [
    ...sizes.slice(0, maxSizes).map(([text, some]) => ({
      text: `${text}${some.length > 1 ? " each" : ""} (${countInstances(some.length)})`,
      of: clustersOf(some),
    })),
    ...andMore(sizes.length - maxSizes, "see -o json").map((text) => ({ text, of: clustersOf(hidden) })),
    ...(changing.length > 1 ? [{ text: total, of: clustersOf(changing) }] : []),
  ];
}

function formatRequests({ requests = [] }: Pick<InstancePreview, "requests">): string {
  return requests.map(formatRequest).join("; ");
}

function formatRequest({ per, cpuMillis, memoryBytes, storageBytes }: RequestChange): string {
  const signed = (name: string, amount: number, format: (size: number) => string): readonly string[] =>
    amount === 0 ? [] : [`${name} ${amount > 0 ? "+" : "-"}${format(Math.abs(amount))}`];
  const amounts = [
    ...signed("CPU", cpuMillis, (millis) => (millis % 1000 === 0 ? `${millis / 1000}` : `${millis}m`)),
    ...signed("memory", memoryBytes, formatBytes),
    ...signed("storage", storageBytes, formatBytes),
  ];
  return amounts.join(", ") + (per === undefined ? "" : ` per ${per}`);
}

const units = Object.entries({ Ti: 2 ** 40, T: 1e12, Gi: 2 ** 30, G: 1e9, Mi: 2 ** 20, M: 1e6, Ki: 2 ** 10 });

/** Exact if that takes at most four digits. */
function formatBytes(bytes: number): string {
  const [unit, size] = units.find(([, each]) => bytes % each === 0 && bytes / each < 10_000) ??
    units.find(([name, each]) => name.endsWith("i") && bytes >= each) ?? ["", 1];
  return `${Number((bytes / size).toFixed(1))}${unit}`;
}
