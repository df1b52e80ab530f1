/** What a reviewer must not miss in a revision or an edit. It comes before all details, and covers the instances that they leave out. */

import type { InstancePreview } from "@slipway/kinds/controller";
import { countInstances, printable } from "@slipway/kinds/operations";
import {
  formatReference,
  type JsonObject,
  type KubeClient,
  type KubernetesObject,
  type ObjectRef,
  textAt,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { foldTexts, gainedRights, hasStatusCode } from "@slipway/objects/facts";
import { andMore } from "@slipway/objects/internal";
import { clustersOf, foldTextsOf, type Line, type Part } from "../plan/lines.ts";
import { alignColumns } from "../plan/print-plan.ts";
import { requestLines } from "./format-requests.ts";

const maxFacts = 6;

const topics = [
  "Failures",
  "Data",
  "Credentials",
  "Interruptions",
  "Deletions",
  "Replacements",
  "Restarts",
  "New workloads",
  "Requests",
  "Hooks",
  "Actions",
  "Rights",
] as const;

type Topic = (typeof topics)[number];

function factsOf(
  { instance, failure, consequences = [], hooks = [], actions = [], newWorkloads = [] }: InstancePreview,
  topic: Topic,
): readonly string[] {
  const nameOf = (ref: ObjectRef): string =>
    formatReference(instance.startsWith(`${ref.namespace}/`) ? { ...ref, namespace: "" } : ref);
  if (topic === "Hooks") return hooks.map(({ ref, event }) => `${nameOf(ref)} runs at ${event}`);
  if (topic === "Actions") return actions;
  if (topic === "New workloads") return newWorkloads;
  if (topic === "Failures")
    return failure?.isNew && !consequences.some(({ isRefused }) => isRefused) ? [failure.reason] : [];
  return consequences.flatMap((each) =>
    each.topic !== topic ? [] : each.isRefused ? `refused: ${each.text}` : each.text,
  );
}

/** The lines that are about a kind itself, and about no instance. */
export type OfKind = Partial<Record<Topic, readonly string[]>>;

interface Summarized {
  readonly instances: readonly InstancePreview[];
  readonly ofKind?: OfKind | undefined;
}

export function summaryLines(title: string, parts: readonly Part<Summarized>[]): readonly Line[] {
  const rows = topics.flatMap((topic) => {
    const ofKind = parts.map(({ of, value }) => ({
      of,
      value: (value.ofKind?.[topic] ?? []).map(printable),
    }));
    const lines = topic === "Requests" ? requestLines(parts) : [...foldTextsOf(ofKind), ...factLines(topic, parts)];
    return lines.map(({ text, of }, index) => ({ of, cells: [index === 0 ? `  ${topic}:` : "", printable(text)] }));
  });
  if (rows.length === 0) return [];
  const aligned = alignColumns(rows.map(({ cells }) => cells));
  const heading = { text: `Summary of ${title}`, of: [...new Set(rows.flatMap(({ of }) => of))] };
  return [heading, ...rows.map(({ of }, index) => ({ text: aligned[index] ?? "", of }))];
}

/** Refusals come first. No image, restart or new workload is left out. */
function factLines(topic: Topic, parts: readonly Part<Summarized>[]): readonly Line[] {
  const isWhole = topic === "Restarts" || topic === "Replacements" || topic === "New workloads";
  const all = parts.flatMap(({ of, value }) =>
    value.instances.flatMap((each) =>
      [...new Set(factsOf(each, topic))].map((text) => {
        const isImage = each.consequences?.some((cost) => cost.reason === "ImageChanged" && cost.text === text);
        return { of, instance: each.instance, text, isKept: isWhole || isImage === true };
      }),
    ),
  );
  const exact = foldTexts(all);
  // A generated name ends with a hash, which would give each instance a line of its own.
  const folded =
    exact.length <= maxFacts
      ? exact
      : foldTexts(
          all.map((each) => (each.isKept ? { ...each, text: each.text.replace(/-c8[\da-f]{6}\b/g, "-*") } : each)),
        );
  const isRefused = ({ text }: { readonly text: string }): number => Number(text.startsWith("refused: "));
  const facts = folded.toSorted((a, b) => isRefused(b) - isRefused(a));
  const hidden = new Set(facts.filter(({ items }) => !items[0]?.isKept).slice(maxFacts));
  const of = clustersOf([...hidden].flatMap(({ items }) => items));
  return [
    ...facts
      .filter((each) => !hidden.has(each))
      .map(({ text, items }) => ({ text: `${text} (${countInstances(items.length)})`, of: clustersOf(items) })),
    ...andMore(hidden.size, "see slipway diff").map((text) => ({ text, of })),
  ];
}

/** Says which rights the account of a kind gains with these objects. The plan reports a role that cannot be read. */
export async function readGains(
  definition: string,
  objects: readonly JsonObject[],
  client: Pick<KubeClient, "get">,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const roles = objects.filter(
    (each) => each.rules !== undefined && textAt(each, "metadata", "name") === `slipway:kind:${definition}`,
  ) as KubernetesObject[];
  const live = await Promise.all(roles.map((role) => client.get(refOf(role), { signal }))).catch((error: unknown) =>
    hasStatusCode(error, 403) ? [] : Promise.reject(error),
  );
  if (live.length === 0) return [];
  // A new kind's module spells out all its rights but those on pods.
  if (live.every((role) => role === undefined))
    return gainedRights([], roles).flatMap((right) => (right.endsWith(" pods") ? `the kind may ${right}` : []));
  return roles.flatMap((role, index) => {
    const where = role.metadata.namespace === undefined ? "" : ` in ${role.metadata.namespace}`;
    return gainedRights([live[index] ?? {}], [role]).map((right) => `the kind may now ${right}${where}`);
  });
}
