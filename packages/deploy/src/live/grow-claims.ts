import { ApiStatusError, type KubeClient, type KubernetesObject, textAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { groupBy, hasStatusCode } from "@slipway/objects/facts";
import { listFirst } from "@slipway/objects/internal";
import {
  type ClaimGrowth,
  decideGrowth,
  type GrowthDecision,
  isResized,
  type WantedClaims,
} from "../model/volume-growth.ts";
import { explain } from "./verdict.ts";

const claimKind = { group: "", version: "v1", kind: "PersistentVolumeClaim" } as const;

/** The manager of a set or a parent would make the claim look like a member or a child. */
const fieldManager = "slipway-volumes";

interface GrowthContext {
  readonly client: Pick<KubeClient, "list" | "patch">;
  readonly signal?: AbortSignal | undefined;
  /** Says how to get the right to patch claims. @default advice for a user */
  readonly claimRightsAdvice?: string | undefined;
  /** @default false */
  readonly dryRun?: boolean;
}

/**
 * Patches the claims of a StatefulSet that are too small, and returns those that the server has accepted. A refusal becomes a
 * note and leaves the growth pending, so that it holds up no other change.
 */
export async function growClaims(wanted: WantedClaims, context: GrowthContext, triesLeft = 3): Promise<GrowthDecision> {
  const { client, signal, dryRun = false } = context;
  const decision = await readAndDecide(wanted, context);
  const growths: ClaimGrowth[] = [];
  let isForbidden = false;
  const refusals: { readonly name: string; readonly fact: string }[] = [];
  for (const growth of decision.growths) {
    const { claim, to } = growth;
    // The version keeps the patch from lowering a size that somebody has raised since the list.
    const patch = [
      { op: "replace", path: "/metadata/resourceVersion", value: claim.metadata.resourceVersion ?? "" },
      { op: "replace", path: "/spec/resources/requests/storage", value: to },
    ] as const;
    try {
      await client.patch(refOf(claim), patch, { fieldManager, dryRun, signal });
      growths.push(growth);
    } catch (error) {
      if (!ApiStatusError.isApiStatusError(error)) throw error;
      if (hasStatusCode(error, 404, 409) && triesLeft > 0) return growClaims(wanted, context, triesLeft - 1);
      isForbidden ||= lacksRight(error);
      refusals.push({
        name: refOf(claim).name,
        fact: `cannot grow to ${to}: ${describeRefusal(error, claim, context)}`,
      });
    }
  }
  const notes = [...groupBy(refusals, ({ fact }) => fact)].map(([fact, some]) => {
    const names = some.map(({ name }) => name);
    return `the claim${names.length > 1 ? "s" : ""} ${listFirst(names, 3)} ${fact}`;
  });
  return {
    growths,
    isForbidden,
    notes: [...notes, ...decision.notes],
    isPending: decision.isPending || refusals.length > 0,
  };
}

/** Lists the whole namespace only if a claim is missing, because one that was made by hand may lack the labels. */
async function readAndDecide(wanted: WantedClaims, { client, signal }: GrowthContext): Promise<GrowthDecision> {
  const { namespace, labels } = wanted;
  const decide = async (labelSelector?: string): Promise<GrowthDecision> =>
    decideGrowth(wanted, (await client.list(claimKind, { namespace, labelSelector, signal })).items);
  try {
    const decision = await decide(
      Object.entries(labels)
        .map((label) => label.join("="))
        .join(),
    );
    return decision.isPending ? await decide() : decision;
  } catch (error) {
    // The write of the StatefulSet reports an invalid selector better.
    if (!hasStatusCode(error, 400, 403)) throw error;
    const isPending = isResized(wanted);
    return { growths: [], notes: isPending ? [`its claims keep their sizes: ${explain(error)}`] : [], isPending };
  }
}

/** The server answers 403 for each of these causes, so only its message tells them apart. */
function describeRefusal(error: ApiStatusError, claim: KubernetesObject, context: GrowthContext): string {
  const { claimRightsAdvice = "you need the right to patch persistentvolumeclaims" } = context;
  if (lacksRight(error)) return claimRightsAdvice;
  if (!error.message.includes("must support resize")) return explain(error);
  const name = textAt(claim, "spec", "storageClassName");
  return name === ""
    ? "a volume without a StorageClass cannot expand. Set the size back"
    : `the StorageClass ${name} cannot expand volumes. Set its allowVolumeExpansion if its driver supports that, or set the size back`;
}

function lacksRight({ message }: ApiStatusError): boolean {
  return /User ".*" cannot patch/.test(message);
}
