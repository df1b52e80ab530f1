/** Renders one instance of the old controller with the kind's code, and compares the result with its children. It writes nothing. */
import { isKept, isKeptByOthers, type Parent, type Reader } from "@slipway/deploy/engine";
import { formatObjectKey, type KubernetesObject, type ObjectRef } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { eventsOf, keyOf } from "@slipway/objects/facts";
import { SecretValues } from "@slipway/objects/secrets";
import { formatKey } from "../definition/names.ts";
import type { Revision } from "../definition/revision.ts";
import type { RunningKind } from "../instances/cache/running-kind.ts";
import { previewHooks } from "../instances/hooks/plan-hooks.ts";
import { type AdoptionPlan, planAdoption, valuesOfSeeds } from "../instances/ownership/adopt-children.ts";
import { isProvisionalRender } from "../instances/render/extent.ts";
import { generatedSecretWith } from "../instances/secrets/generated-secret.ts";
import { findingOfRefusal } from "../instances/status/refusals.ts";
import { type AdoptedChild, describeAdoption } from "../preview/describe-adoption.ts";
import { type ChildChange, maskNames } from "../preview/instances/describe-plan.ts";
import type { InstancePreview } from "../preview/instances/preview.ts";
import { asAdopted } from "../record/adoption-marks.ts";
import { isManagedBy } from "../record/owners.ts";
import { instanceAsParent } from "../record/parent.ts";
import { clearedStatusOf } from "./compare-crd.ts";
import { belongsTo } from "./find-children.ts";
import { findHarm } from "./find-harm.ts";
import { withoutKroChildMarks, withoutKroMarks } from "./kro.ts";
import { isEditedSinceApplied } from "./unseen-edit.ts";

/** What a take-over does with one instance. Only `seeds` holds secret values. */
export interface InstanceTakeOver {
  readonly instance: KubernetesObject;
  /** What the tenant has done since the old controller last acted. An `ordered` instance has no child yet. */
  readonly state: "unchanged" | "edited" | "ordered" | "deleted";
  readonly preview: InstancePreview;
  readonly taken: readonly { readonly ref: ObjectRef; readonly isKept: boolean }[];
  /** The children that the kind does not render. */
  readonly left: readonly ObjectRef[];
  /** Whether the render has shown all children. If not, a later one may want some of those in `left`. */
  readonly isWhole: boolean;
  /** The events of the rendered hooks. */
  readonly hookEvents: readonly string[];
  /** The generated Secret with the passwords that are in use, if there are any. */
  readonly seeds?: KubernetesObject | undefined;
}

interface Planning {
  readonly kind: RunningKind;
  readonly revision: Revision;
  readonly reader: Reader;
  readonly hasStatusSubresource: boolean;
}

type Failure = { readonly reason: string; readonly message: string };

/** @param children the metadata of the objects that belong to the instance */
export async function planInstance(
  instance: KubernetesObject,
  children: readonly KubernetesObject[],
  { kind, revision, reader, hasStatusSubresource }: Planning,
): Promise<InstanceTakeOver> {
  const parent = instanceAsParent({ ...withoutKroMarks(instance), status: clearedStatusOf(instance) }, kind.name);
  const mayAdopt = (live: KubernetesObject): boolean => belongsTo(parent, live);
  const secrets = new SecretValues();
  // The controller would prune what an interrupted run has taken, if the kind has stopped rendering it since.
  const earlier = await Promise.all(
    children.filter((each) => isManagedBy(parent, each)).map((each) => kind.readChild(refOf(each))),
  );
  const request = { parent, revision, secrets, cached: earlier.filter((each) => each !== undefined) };
  const result = await planAdoption(request, kind, { reader, mayAdopt, checksCreations: true });
  const plan = "state" in result ? undefined : result;

  const hookKeys = new Set(plan?.pass.hooks.map(({ key }) => key));
  const taken = [...(plan?.existing.filter(mayAdopt) ?? []), ...children.filter((each) => hookKeys.has(keyOf(each)))];
  const left = children.filter((each) => !taken.some((other) => keyOf(other) === keyOf(each))).map(refOf);
  const state = stateOf(instance, [...children, ...taken], hasStatusSubresource);
  const changes = plan ? changesOf(plan, taken, secrets) : [];
  const failure =
    "state" in result ? result : findFailure(result, state === "unchanged" ? { changes, left } : undefined);
  // No tenant can refuse a take-over. But if no child is found and their names are taken, the old controller has not marked them.
  const isNew = state === "unchanged" || (state === "ordered" && failure?.reason === "NotOwned");
  const hooks = plan && !failure && state !== "unchanged" ? previewHooks(plan.pass, plan.context) : [];
  const details = {
    changes: changes.flatMap(toChildChange),
    maskedNames: maskNames(changes, secrets),
    ...(failure && { failure: { reason: failure.reason, message: secrets.mask(failure.message), isNew } }),
    ...(hooks.length > 0 && { hooks }),
  };
  return {
    instance,
    state,
    preview: { instance: formatKey(instance.metadata), changes: [], ...(state !== "deleted" && details) },
    taken: taken.map((live) => ({ ref: refOf(live), isKept: willBeKept(live, parent, plan) })),
    left,
    isWhole: plan !== undefined && !isProvisionalRender(plan.context.rendered),
    hookEvents: plan?.pass.hooks.flatMap(({ body }) => eventsOf(body)) ?? [],
    seeds: plan?.seeds.length ? generatedSecretWith(parent, valuesOfSeeds(plan.seeds)) : undefined,
  };
}

function stateOf(
  instance: KubernetesObject,
  children: readonly KubernetesObject[],
  hasStatusSubresource: boolean,
): InstanceTakeOver["state"] {
  if (instance.metadata.deletionTimestamp !== undefined) return "deleted";
  if (children.length === 0) return "ordered";
  return isEditedSinceApplied(instance, children, hasStatusSubresource) ? "edited" : "unchanged";
}

/** The changes to the children, without the marks that go anyway, and without finalizers, which stay unless they are named. */
function changesOf(
  { pass, context }: AdoptionPlan,
  taken: readonly KubernetesObject[],
  secrets: SecretValues,
): readonly AdoptedChild[] {
  const keysOf = ({ metadata }: KubernetesObject): readonly string[] =>
    Object.keys({ ...metadata.labels, ...metadata.annotations });
  const marks = taken.flatMap((live) =>
    keysOf(live).filter((key) => !keysOf(withoutKroChildMarks(live)).includes(key)),
  );
  return describeAdoption(pass, taken, context.parent, secrets, [...new Set(marks), "finalizers"]);
}

/** @param compared what has to show that the kind renders what runs. It is absent if the children are due to change anyway. */
function findFailure(
  { pass, context }: AdoptionPlan,
  compared: { readonly changes: readonly AdoptedChild[]; readonly left: readonly ObjectRef[] } | undefined,
): Failure | undefined {
  const refusal = findingOfRefusal(pass, context);
  if (refusal !== undefined || compared === undefined) return refusal;
  const { rendered } = context;
  if (isProvisionalRender(rendered) && compared.left.length > 0) {
    const cause = rendered.needs ?? rendered.missingKind ?? "the render is not complete";
    return {
      reason: "Waiting",
      message: `${cause}, so not all children can be compared. Mend that first, or render them without waiting.`,
    };
  }
  const message = findHarm(compared.changes, compared.left);
  return message === undefined ? undefined : { reason: "NotAllowed", message };
}

function toChildChange({ action, ref, differences, restarts }: AdoptedChild): readonly ChildChange[] {
  if (action === "create" || action === "recreate" || action === "delete")
    return [{ action, ref, differences, restarts }];
  return differences.length === 0 ? [] : [{ action: "change", ref, differences, restarts }];
}

function willBeKept(live: KubernetesObject, parent: Parent, plan: AdoptionPlan | undefined): boolean {
  const body = plan?.pass.targets.find(({ ref }) => formatObjectKey(ref) === keyOf(live))?.body;
  return isKept(body ?? live) || (isKept(live) && isKeptByOthers(asAdopted(live, parent), parent));
}
