import { textAt } from "@slipway/objects";
import type { Revision } from "../definition/revision.ts";
import type { InstanceController } from "../instances/instance-controller.ts";
import { briefFaultMs } from "../instances/timing.ts";
import type { InstanceEffects } from "../release/stored/kind.ts";
import type { KindRevisions } from "../release/stored/revisions.ts";
import type { RevisionCheckFailure } from "../release/view/describe-rejection.ts";
import type { FindNestedKind } from "./instances/preview.ts";
import { previewInstances } from "./instances/preview-instances.ts";

const patienceMs = { outage: 120_000, authorization: briefFaultMs } as const;

export interface RevisionCheckContext {
  /** Whether the definition has changed, which ends the check early. Its result is then never stored. */
  readonly isObsolete: () => boolean;
  readonly findNested: FindNestedKind;
}

export interface RevisionCheckResult {
  /** The instances whose children the revision is known to leave as they are. */
  readonly unaffected: ReadonlySet<string>;
  readonly effects?: ReadonlyMap<string, InstanceEffects | undefined>;
  /** The instances that the revision would break. Those that fail today are not among them. */
  readonly failures: readonly RevisionCheckFailure[];
}

/**
 * Renders instances with a new revision before any of them moves.
 */
export async function checkRevision(
  revision: Revision,
  { revisions, stable }: KindRevisions,
  keys: readonly string[],
  controller: InstanceController,
  { isObsolete, findNested }: RevisionCheckContext,
): Promise<RevisionCheckResult> {
  // An instance whose render fails today has nothing to lose, and each of its renders may run into the time limit.
  const rendering = controller.kind.instances
    .summaries(keys)
    .flatMap(({ key, reason }) => (reason === "RenderFailed" ? [] : key));
  const previews = await previewInstances(rendering, revision, controller.kind, {
    reader: () => controller.reader,
    presentRevision: (instance) => revisions.get(textAt(instance, "status", "revision") || stable),
    patienceMs,
    isObsolete,
    findNested,
    concurrency: 3, // tenants' edits share the sandbox and the API server with it
    giveWay: () => controller.giveWay(),
    keepsDifferences: false,
  });
  const affected = new Set(
    previews
      .filter(({ changes, hooks, waits }) => changes.length > 0 || hooks !== undefined || waits !== undefined)
      .map(({ instance }) => instance),
  );
  return {
    unaffected: new Set(
      previews.flatMap(({ instance, failure }) => (failure || affected.has(instance) ? [] : instance)),
    ),
    effects: new Map(previews.map(({ instance, effects }) => [instance, effects])),
    failures: previews.flatMap(({ instance, failure }) =>
      failure?.isNew === true ? [{ instance, message: `${failure.reason}: ${failure.message}` }] : [],
    ),
  };
}
