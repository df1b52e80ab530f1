import { hasReason } from "@slipway/controller";
import type { KubeClient, KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import {
  formatHistory,
  type HistoryEntry,
  type HistoryStamp,
  historyEntriesOf,
  newHistoryEntry,
} from "../definition/history.ts";
import type { KindDefinition } from "../definition/kind-definition.ts";
import { hasSameCode } from "./follow-rollout.ts";
import { patchDefinitionStatus } from "./write-decision.ts";

interface Publication {
  readonly definition: KindDefinition;
  readonly revision: string;
  /** The definition that the cluster had before the run. */
  readonly replaced: KubernetesObject | undefined;
}

/** How often the entry is tried. The controller writes the status several times just after a definition has changed. */
const attempts = 10;

/** Says in a kind's history who has published its new code, and from which commit. If that fails, the controller's entry stays without them. */
export async function recordPublication(
  { definition, revision, replaced }: Publication,
  findOrigin: () => Promise<HistoryStamp>,
  client: KubeClient,
  signal: AbortSignal,
): Promise<void> {
  const hasCode = (other: KubernetesObject | undefined): other is KindDefinition =>
    other !== undefined && hasSameCode((other as KindDefinition).spec, definition.spec); // by its CRD
  if (hasCode(replaced)) return;
  const origin = await findOrigin();
  for (let attempt = 0; attempt < attempts; attempt += 1) {
    try {
      const live = await client.get(refOf(definition), { signal });
      if (!hasCode(live)) return;
      const entries = historyEntriesOf(live);
      const last = lastPublished(live);
      // The controller may have been quicker.
      const isObserved =
        last?.revisions.includes(revision) && last.user === undefined && last.time !== lastPublished(replaced)?.time;
      const entry = newHistoryEntry(
        "published",
        [revision],
        isObserved ? { ...origin, time: last?.time ?? "" } : origin,
      );
      const index = entries.findLastIndex(({ event }) => event === "published");
      const history = formatHistory(live, isObserved ? entries.with(index, entry) : [...entries, entry]);
      return void (await patchDefinitionStatus(live, { history }, client, signal));
    } catch (error) {
      if (!hasReason(error, "Conflict")) return;
    }
  }
}

function lastPublished(definition: KubernetesObject | undefined): HistoryEntry | undefined {
  return definition && historyEntriesOf(definition).findLast(({ event }) => event === "published");
}
