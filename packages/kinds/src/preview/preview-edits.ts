/** Finds out what the edits of instances in a set's plan would do to their children, with the caller's rights. It writes nothing. */
import { type Change, changesOf, type Plan } from "@slipway/deploy";
import { estimatingDryRuns, fieldManagerOf, mapBounded, readingOnce, shortName } from "@slipway/deploy/engine";
import type { KubeClient, KubernetesObject } from "@slipway/objects";
import { groupBy, isInstance } from "@slipway/objects/facts";
import { formatKey } from "../definition/names.ts";
import { transientFaultOf } from "../instances/cluster/faults.ts";
import { isInstancePaused, pausedAnnotation } from "../release/stored/instance.ts";
import type { Renderer } from "../render/renderer.ts";
import type { InstancePreview } from "./instances/preview.ts";
import { previewInstance } from "./instances/preview-instance.ts";
import { asEditedInstance, describeUnpreviewed, loadChildren, mayChangeRender } from "./instances/preview-nested.ts";
import { previewsForReader } from "./preview-for-reader.ts";
import { planningClient } from "./preview-lookups.ts";
import { PublishedKinds } from "./published-kinds.ts";

/** The edited instances of one kind. */
export interface EditPreview {
  readonly kind: string;
  readonly instances: readonly InstancePreview[];
  /** Whether a right to dry-run a child was missing, so that the server has not checked its change. */
  readonly isEstimated: boolean;
}

type Update = Extract<Change, { readonly action: "change" | "adopt" }>;

/** Previews the edited instances of a set's plan. An edit that cannot be previewed is named with the reason, and is no error. */
export async function previewEdits(
  plan: Plan,
  cluster: KubeClient,
  renderer: Renderer,
  signal: AbortSignal,
): Promise<readonly EditPreview[]> {
  const updates = changesOf(plan).filter((change): change is Update => "body" in change && mayChangeRender(change));
  let isEstimated = false;
  const onEstimate = (): void => {
    isEstimated = true;
  };
  const client = planningClient(
    estimatingDryRuns(cluster, (error) => transientFaultOf(error) === "authorization", onEstimate),
  );
  await using published = new PublishedKinds({ client, kinds: await client.kinds({ signal }), renderer, signal });
  const edits: EditPreview[] = [];
  for (const some of groupBy(updates, ({ target: { ref } }) => `${ref.group}/${ref.kind}`).values()) {
    // Without the right to read definitions, only an instance's status tells what it is.
    if (
      await published.find(some[0].target.ref).then(
        (found) => found === undefined,
        () => false,
      )
    )
      continue;
    isEstimated = false;
    const access = { client, published, signal, manager: fieldManagerOf(plan.set), reader: readingOnce(client) };
    const previews = (await mapBounded(some, 8, (change) => previewEdit(change, access))).flat();
    const instances = await previewsForReader(previews, { ...access, renderer });
    if (instances.length > 0) edits.push({ kind: some[0].target.ref.kind, instances, isEstimated });
  }
  return edits;
}

interface Access {
  readonly client: KubeClient;
  readonly published: PublishedKinds;
  readonly reader: ReturnType<typeof readingOnce>;
  readonly manager: string;
  readonly signal: AbortSignal;
}

async function previewEdit(change: Update, access: Access): Promise<readonly InstancePreview[]> {
  const { client, signal } = access;
  const { ref } = change.target;
  const live = await client.get(ref, { signal }).catch(() => undefined);
  if (live === undefined || !isInstance(live) || live.metadata.deletionTimestamp !== undefined) return [];
  const found = await render(change, live, access).catch((error: unknown) => {
    signal.throwIfAborted();
    return error instanceof Error ? error.message : String(error);
  });
  if (typeof found !== "string") return [found];
  const consequences = await describeUnpreviewed(shortName(ref), live, found, access);
  return [{ instance: formatKey(live.metadata), changes: [], consequences }];
}

/** Previews an edited instance, or resolves to a text that says why that cannot be done here. */
async function render(change: Update, live: KubernetesObject, access: Access): Promise<InstancePreview | string> {
  const { client, published, reader, manager, signal } = access;
  const opened = await published.find(change.target.ref);
  const revision = await opened?.revisionFor(live);
  if (opened === undefined || revision === undefined) return "its revision is not stored";
  const { kind, addRunningSecrets } = opened;
  const answer = await client.apply(change.body, { fieldManager: manager, dryRun: true, force: true, signal });
  const next = asEditedInstance(answer, live, change, true);
  using _children = await loadChildren(next, kind);
  const previewOptions = { reader, addRunningSecrets, findNested: published.find, stored: live };
  const { fault, values: _, newHooks: __, ...preview } = await previewInstance(next, revision, kind, previewOptions);
  const { failure, warnings = [] } = preview;
  if (failure !== undefined) {
    if (fault === "authorization" || fault === "outage") return failure.message;
    // What fails with the present spec too, although the controller manages, is missing only here: helm, for example.
    const present = failure.isNew ? await previewInstance(live, revision, kind, { reader }) : undefined;
    if (present?.failure?.reason === failure.reason && present.failure.isNew) return failure.message;
  }
  const paused = `It is paused, so this happens only once the annotation ${pausedAnnotation} is removed`;
  return isInstancePaused(next) ? { ...preview, warnings: [paused, ...warnings] } : preview;
}
