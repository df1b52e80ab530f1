/** Renders one instance of the old controller with the kind's code, and compares the result with its children. It writes nothing. */
import { isKept, isKeptByOthers, type Parent, type Reader } from "@slipway/deploy/engine";
import { formatObjectKey, type KubernetesObject, type ObjectRef } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { eventsOf, isOwnedBy, keyOf } from "@slipway/objects/facts";
import { SecretValues } from "@slipway/objects/secrets";
import type { Revision } from "../definition/revision.ts";
import { resourceNameOf } from "../instances/cache/resources.ts";
import type { RunningKind } from "../instances/cache/running-kind.ts";
import { type AdoptionPlan, planAdoption, valuesOfSeeds } from "../instances/ownership/adopt-children.ts";
import { isProvisionalRender } from "../instances/render/extent.ts";
import { generatedSecretWith } from "../instances/secrets/generated-secret.ts";
import { type AdoptedChild, describeAdoption } from "../preview/describe-adoption.ts";
import type { InstancePreview } from "../preview/instances/preview.ts";
import { adoptionAnnotation, asAdopted } from "../record/adoption-marks.ts";
import { isManagedBy } from "../record/owners.ts";
import { instanceAsParent } from "../record/parent.ts";
import { clearedStatusOf } from "./compare-crd.ts";
import { belongsTo } from "./find-children.ts";
import { type InstanceState, judgeInstance } from "./judge-instance.ts";
import { withoutKroChildMarks, withoutKroMarks } from "./kro.ts";
import { findUnseenEdit, type OldController } from "./unseen-edit.ts";

/** What a take-over does with one instance. Only `seeds` holds secret values. */
export interface InstanceTakeOver {
  readonly instance: KubernetesObject;
  readonly state: InstanceState;
  readonly preview: InstancePreview;
  readonly taken: readonly { readonly ref: ObjectRef; readonly isKept: boolean }[];
  /** The children that the kind does not render. */
  readonly left: readonly { readonly ref: ObjectRef; readonly isOwned: boolean }[];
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
  readonly old: OldController;
}

/** @param children the metadata of the objects that belong to the instance */
export async function planInstance(
  instance: KubernetesObject,
  children: readonly KubernetesObject[],
  { kind, revision, reader, old }: Planning,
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
  const isWhole = plan !== undefined && !isProvisionalRender(plan.context.rendered);
  const isDeleted = instance.metadata.deletionTimestamp !== undefined;

  const rendered = plan?.existing.filter(mayAdopt) ?? [];
  const unrendered = children.filter((each) => !rendered.some((other) => keyOf(other) === keyOf(each)));
  const isTakenAnyway = (child: KubernetesObject): boolean => {
    if (plan?.pass.hooks.some(({ key }) => key === keyOf(child))) return true;
    // A deleted instance gets no later render that could show the rest.
    const isCreated = kind.state.definition.spec.creates.includes(resourceNameOf(refOf(child), kind.state.kinds));
    return !isWhole && (isManagedBy(parent, child) || (isDeleted && isCreated));
  };
  const taken = [...rendered, ...unrendered.filter(isTakenAnyway)];
  const left = unrendered.filter((each) => !isTakenAnyway(each));
  const unclaimed = left.filter(({ metadata }) => metadata.annotations?.[adoptionAnnotation] === undefined).map(refOf);

  const edit = findUnseenEdit(instance, old);
  const state = isDeleted ? "deleted" : taken.length + left.length === 0 ? "ordered" : edit ? "edited" : "unchanged";
  const changes = plan ? changesOf(plan, taken, secrets) : [];
  return {
    instance,
    state,
    preview: judgeInstance(
      { instance, state, isEditCertain: edit === "certain", result, changes, left: unclaimed },
      secrets,
    ),
    taken: taken.map((live) => ({ ref: refOf(live), isKept: willBeKept(live, parent, plan) })),
    left: left.map((live) => ({ ref: refOf(live), isOwned: isOwnedBy(instance, live) })),
    isWhole,
    hookEvents: plan?.pass.hooks.flatMap(({ body }) => eventsOf(body)) ?? [],
    seeds: plan?.seeds.length ? generatedSecretWith(parent, valuesOfSeeds(plan.seeds)) : undefined,
  };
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

function willBeKept(live: KubernetesObject, parent: Parent, plan: AdoptionPlan | undefined): boolean {
  const body = plan?.pass.targets.find(({ ref }) => formatObjectKey(ref) === keyOf(live))?.body;
  return isKept(body ?? live) || (isKept(live) && isKeptByOthers(asAdopted(live, parent), parent));
}
