/** Finds out what a render costs, and gives each consequence its verdict. */
import type { Change } from "@slipway/deploy";
import {
  type Comparison,
  type Consequence,
  findConsequences,
  hasPruneConsent,
  isOnlyAddedSecret,
  type Mount,
} from "@slipway/deploy/engine";
import { formatObjectKey, type KubernetesObject } from "@slipway/objects";
import { isWorkload, keyOf } from "@slipway/objects/facts";
import { decodedDataOf } from "@slipway/objects/secrets";
import { restoredRecordOf } from "../../record/instance-record.ts";
import { keyOfSecretEntry } from "../../render/secret-keys.ts";
import { causeOfChild } from "../cause/child-cause.ts";
import { type ChangeAsker, changeAskerOf, isByRevision } from "../cause/pass-cause.ts";
import { findAbandonedNamespaces } from "../consequences/abandoned-namespaces.ts";
import {
  childrenBefore,
  isFromBackup,
  mayBeAddedByOthers,
  withChildrenAfter,
} from "../consequences/before-and-after.ts";
import { allowsDataPath, allowsUnmounting, podAndClaimListerOf } from "../consequences/claims.ts";
import { findAnyData, findLostData } from "../consequences/find-data.ts";
import { type ConsequenceVerdict, consequenceVerdictOf, type JudgedConsequence } from "../consequences/verdicts.ts";
import type { PassContext } from "../context.ts";
import { isProvisionalRender } from "../render/extent.ts";
import { findSecretUse } from "../render/render-instance.ts";
import type { PreparedPass } from "../targets.ts";
import { type DroppedChild, droppedChildFactsOf, examineDroppedChild } from "./find-dropped.ts";
import { areReplicasAlreadyKept } from "./keep-replicas.ts";
import { decideDroppedChild } from "./prune-rules.ts";

export interface RenderConsequences {
  /** The consequences with their verdicts. Outside a preview, it has only those that a pass has to act on. */
  readonly costs: readonly JudgedConsequence[];
  /** The wanted mounts of claims that nothing mounts yet. */
  readonly gained: readonly Mount[];
}

/**
 * The consequences that a pass guards against itself, in case no check has foreseen them. The rules for pruning do so
 * for a child with data.
 */
const guarded: ReadonlySet<Consequence["reason"]> = new Set([
  "ClaimUnmounted",
  "ClaimCovered",
  "ClaimsScaledAway",
  "DataFolderChanged",
  "SecretDropped",
]);

/**
 * Compares a render with the live children. It makes no request unless the objects alone show a consequence.
 * @param examined what the dry runs have found. Without it, only mounts and secrets are compared.
 */
export async function findRenderConsequences(
  prepared: PreparedPass,
  context: PassContext,
  examined?: { readonly changes: readonly Change[]; readonly dropped: readonly DroppedChild[] },
): Promise<RenderConsequences> {
  const { parent, cause, rendered, preview } = context;
  const { changes = [], dropped = [] } = examined ?? {};
  const before = childrenBefore(prepared, context);
  const unchanged = new Set(changes.flatMap(({ action, target }) => (action === "unchanged" ? target.key : [])));
  const isSame = before.every((each) => unchanged.has(keyOf(each)));
  if (isSame && (preview === undefined || unchanged.size === changes.length + dropped.length))
    return { costs: [], gained: [] };

  const { gained, ...objects } = withChildrenAfter(before, prepared, changes, context);
  const asker = preview?.asker ?? changeAskerOf(cause);
  const deletions = preview === undefined ? [] : await findDeletions(dropped, asker, context);
  // An instance cannot tell its parent's undo from new code, so its passes guard secrets only against its own revisions.
  const secrets = cause.isWholeRender && (preview || isByRevision(cause)) ? decodedDataOf(rendered.secret) : {};
  const isRestored = restoredRecordOf(parent.object) !== undefined;
  const comparison = { ...objects, manager: parent.fieldManager, changes, deletions, secrets, isRestored };
  const isWanted = ({ reason }: Consequence): boolean => {
    if (preview === undefined) return guarded.has(reason);
    // An image refuses nothing, so the controller's own check of new code lists no claims for it.
    if (reason === "ImageChanged") return asker === "undo" || context.kind.options.watches !== undefined;
    return !(isProvisionalRender(rendered) && reason.startsWith("Service"));
  };
  const { consequences, claims } = await findConsequences(comparison, podAndClaimListerOf(context), isWanted);
  const facts = { prepared, changes, before, deletions, claims, asker };
  const costs: JudgedConsequence[] = [];
  for (const found of consequences) {
    if (found.reason === "ClaimUnmounted" && mayBeAddedByOthers(found.mount, prepared, context)) continue;
    const consequence = await confirm(found, comparison, context);
    if (consequence !== undefined) costs.push({ ...consequence, verdict: judge(consequence, facts, context) });
  }
  if (!mayBeReturn(context)) costs.push(...(await findAbandonedNamespaces(objects, asker, context)));
  return { costs, gained };
}

/** In a pass, only the mark of new code tells a parent's release from its way back. */
function mayBeReturn({ preview, cause }: PassContext): boolean {
  return !preview && !cause.by.has("revision") && !cause.isNewCode;
}

type Deletion = NonNullable<Comparison["deletions"]>[number] & { readonly isAllowed: boolean };

/** The dropped children that go, and those with data that this change is the first to drop against the rules. */
async function findDeletions(
  dropped: readonly DroppedChild[],
  asker: ChangeAsker,
  context: PassContext,
): Promise<readonly Deletion[]> {
  const deletions: Deletion[] = [];
  for (const child of dropped.filter(({ prune }) => prune !== "AfterNextChange")) {
    const { ref, live } = child;
    const facts = droppedChildFactsOf(live, context);
    const { goes, data } = await examineDroppedChild({ ...child, ...facts, others: "ready" }, context);
    const isNew = data?.isCertain === true && facts.recorded?.prune === undefined;
    if (goes) {
      const lost = await findLostData(live, context.recorded.get(keyOf(live)), context.kind);
      // The mounts of a workload tell what becomes of its claims.
      const found = lost?.isCertain || isWorkload(ref) ? lost : await findAnyData(live, context.kind);
      deletions.push({
        ref,
        data: found?.isCertain ? found.fact : undefined,
        retainsData: found !== lost,
        goesFirst: decideDroppedChild({ ...child, ...facts, others: "waiting" }).goes,
        isAllowed: true,
      });
    } else if (isNew && consequenceVerdictOf("DataDeleted", asker) === "refused")
      deletions.push({ ref, data: data.fact, isAllowed: false });
  }
  return deletions;
}

/** Adds to a consequence what only this controller knows. Returns `undefined` for a consequence that will not happen. */
async function confirm(
  found: Consequence,
  comparison: Comparison & { readonly changes: readonly Change[] },
  context: PassContext,
): Promise<Consequence | undefined> {
  const { changes } = comparison;
  if (found.reason === "ClaimsScaledAway") {
    // A replaced StatefulSet is deleted with all its pods, and never scaled.
    return changes.some(({ action, target }) => action === "recreate" && target.ref === found.ref) ? undefined : found;
  }
  if (found.reason === "SecretUnread") return { ...found, key: keyOfSecretEntry(found.key) };
  if (found.reason !== "SecretDropped") return found;
  const use = await findSecretUse(context, found.key, context.kind);
  if (use === "derived") return undefined;
  const key = keyOfSecretEntry(found.key);
  if (use === "ignored") return { ...found, reason: "SecretIgnored", key };
  const wasOnlyAdded = context.preview?.asker === "undo" && isOnlyAddedSecret(found.key, comparison);
  return { ...found, key, ...(wasOnlyAdded && { wasOnlyAdded }) };
}

interface Facts extends Pick<Comparison, "before" | "claims"> {
  readonly prepared: PreparedPass;
  readonly deletions: readonly Deletion[];
  readonly asker: ChangeAsker;
}

function judge(consequence: Consequence, facts: Facts, context: PassContext): ConsequenceVerdict {
  const { prepared, before, deletions, claims, asker } = facts;
  const { reason, ref } = consequence;
  const key = formatObjectKey(ref);
  const claimOf = (each: typeof ref): readonly KubernetesObject[] => [claims?.get(formatObjectKey(each)) ?? []].flat();
  const wanted = [...prepared.targets, ...prepared.hooks].map(({ body }) => body);
  if (consequence.reason === "DataFolderChanged") {
    if (mayBeReturn(context) || allowsDataPath(consequence.to, [...wanted, ...claimOf(ref)], context)) return "said";
  }
  if (reason === "ClaimUnmounted" || reason === "ClaimCovered") {
    if (allowsUnmounting(ref, [...wanted, ...claimOf(ref)], context)) return "said";
    if (isFromBackup(context)) return "refused";
  }
  if (reason === "DataDeleted" && deletions.some((each) => each.ref === ref && each.isAllowed)) return "said";
  if (consequence.reason !== "ClaimsScaledAway") return consequenceVerdictOf(reason, asker);

  const [target, live] = [
    prepared.targets.find((each) => each.key === key),
    before.find((each) => keyOf(each) === key),
  ];
  if (target === undefined || live === undefined) return "withheld";
  const isMarked = (each: typeof ref): boolean => claimOf(each).some(hasPruneConsent);
  if ([target.body, live].some(hasPruneConsent) || consequence.claims.every(isMarked)) return "said";
  if (areReplicasAlreadyKept(live, consequence.to)) return "withheld";
  // A hook may have put the tenant's change off until this pass.
  return consequenceVerdictOf(
    reason,
    causeOfChild({ target, live }, context).isTenants ? "edit" : asker === "edit" ? "other" : asker,
  );
}
