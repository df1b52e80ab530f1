/** The first part of a pass over a definition, which accepts it, refuses it, or finishes its deletion. */
import type { CachedClient } from "@slipway/controller";
import type { KubernetesObject } from "@slipway/objects";
import { definitionStatusOf } from "../../definition/definition-status.ts";
import { type KindDefinition, kindDefinitionKind } from "../../definition/kind-definition.ts";
import type { ReconcileOutcome } from "../../definition/outcome.ts";
import { revisionOf } from "../../operations/read-revisions.ts";
import { arrivesTooEarly } from "../../release/decide/arrival.ts";
import { saveRevision, storedRevisions } from "../revisions.ts";
import { acceptDefinition } from "./accept-definition.ts";
import { dropFormerPublisherFields } from "./change-of-publisher.ts";
import { finalizeDefinition, protectDefinition } from "./delete-definition.ts";
import { findDroppedRights } from "./dropped-rights.ts";
import { type KindRunner, type KindRunners, needsDiscovery } from "./kind-runners.ts";
import { backfillDeclarations } from "./note-declared.ts";
import type { DefinitionOutcome } from "./report-definition.ts";
import { recoverDefinition } from "./restore-definition.ts";
import type { RetainedRights } from "./retain-rights.ts";

export interface DefinitionAdmission {
  readonly stored: KindDefinition;
  /** The stored definition, with `latest` in its status. */
  readonly accepted: KindDefinition;
  /** The latest accepted revision; `""` if there is none. */
  readonly latest: string;
  /** The revision of the definition's code, accepted or not. */
  readonly published: string;
  /** Whether it is known yet if instances need a right that the definition has dropped. No instance moves until then. */
  readonly isJudged: boolean;
  /** Whether newer code waits for the rest of its release, while `latest` is moving trees. */
  readonly isEarly: boolean;
  /** What keeps the definition from being accepted. Its instances run on meanwhile. */
  readonly blocker: DefinitionOutcome | undefined;
  /** What keeps a deleted definition in the cluster. */
  readonly deletion: ReconcileOutcome | undefined;
  readonly runner: KindRunner | undefined;
  /** When the admission has to be tried again although nothing changes, in milliseconds since 1970. */
  readonly dueMs: number;
}

/** When a definition is admitted again, in milliseconds: while one of its resources is not served, and while it is refused. */
const intervals = { notServed: 5_000, refused: 15_000 } as const;

/** Checks a definition, stores its revision and starts its runner. Returns `undefined` if its deletion has just been finished. */
export async function admitDefinition(
  found: KubernetesObject,
  cluster: CachedClient,
  runners: KindRunners,
  rights: RetainedRights,
): Promise<DefinitionAdmission | undefined> {
  // These make up for what a second publisher has left in a definition, and for what a restore has taken from it.
  const stored = await recoverDefinition(
    await dropFormerPublisherFields(await protectDefinition(found, cluster), cluster),
    cluster,
  );
  const { name = "", deletionTimestamp } = stored.metadata;
  const deletion =
    deletionTimestamp === undefined ? undefined : await finishDeletion(stored, cluster, runners.get(name));
  if (deletionTimestamp !== undefined && deletion === undefined) return void (await rights.discard(stored));
  const revision = await revisionOf(stored, stored, storedRevisions(name, cluster));
  const instances = runners.get(name)?.controller.kind.instances;
  const running = instances?.isComplete ? instances.revisions.inUse() : undefined;
  const refusal = deletion?.state === "stalled" ? deletion : await acceptDefinition(stored, revision, running, cluster);
  const status = definitionStatusOf(stored);
  const hasSameCode = refusal === undefined && revision.name === status.revision;
  if (hasSameCode) await backfillDeclarations(stored, revision.name, cluster);
  const verdict = await findDroppedRights(stored, revision.name, cluster, async () =>
    refusal === undefined && status.revision ? (await runners.run(stored, stored))?.controller.kind : undefined,
  );
  const [blocker, isJudged] = [refusal ?? verdict?.blocker, verdict !== undefined];
  const isAccepted = blocker === undefined && isJudged;
  if (isAccepted || hasSameCode) await saveRevision(revision, stored, cluster);
  const all = cluster.objects(kindDefinitionKind).all() as readonly KindDefinition[]; // by their CRD
  const isEarly = revision.name !== status.revision && arrivesTooEarly(stored, all);
  const latest = isAccepted && !isEarly ? revision.name : (status.revision ?? "");
  const accepted = { ...stored, status: { ...status, ...(latest !== "" && { revision: latest }) } };
  const runner = latest === "" ? undefined : await runners.run(accepted, stored);
  const kind = runner?.controller.kind;
  if (kind?.instances.isComplete) await rights.ensure(stored);
  const delayMs =
    kind && needsDiscovery(kind.state, kind)
      ? intervals.notServed
      : (blocker ?? deletion)
        ? intervals.refused
        : Infinity;
  return {
    stored,
    accepted,
    latest,
    published: revision.name,
    isJudged,
    isEarly,
    blocker,
    deletion,
    runner,
    dueMs: cluster.host.now().getTime() + delayMs,
  };
}

/** Lets a deleted definition go, or returns what keeps it. */
function finishDeletion(
  definition: KindDefinition,
  cluster: CachedClient,
  runner: KindRunner | undefined,
): Promise<ReconcileOutcome | undefined> {
  const kind = runner?.controller.kind;
  const cached =
    kind === undefined || kind.failure !== undefined ? [] : kind.instances.summaries().map(({ key }) => key);
  return finalizeDefinition(definition, cached, cluster);
}
