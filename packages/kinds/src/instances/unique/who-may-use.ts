/** Decides who may use a unique value, and for how long. Nothing here reads the cluster. */
import { formatObjectKey, type KubernetesObject, type ObjectRef } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { managedFieldsOf, treeAt } from "@slipway/objects/facts";
import { instanceLabel } from "../../definition/names.ts";
import {
  type Grantee,
  type InstanceName,
  instanceLabelOf,
  isSameInstance,
  type UniqueValueGrant,
} from "../../record/grant.ts";
import { showsUniqueValue, uniqueValuesAnnotation, uniqueValuesOf } from "../../record/unique-values.ts";

type Granted = Pick<UniqueValueGrant, "value" | "grantees">;

/** An instance's wish to write a child with a value. */
export interface UniqueValueWish {
  readonly instance: InstanceName;
  readonly value: string;
  readonly child: ObjectRef;
  /** The child, if it exists and is the instance's. */
  readonly live?: KubernetesObject | undefined;
  /** Whether the child has had the value since before it was marked. */
  readonly predatesMark?: boolean | undefined;
  readonly isReserved?: true | undefined;
  /** The instances above this one and directly below it. They share their values, so that a child can move between them. */
  readonly relatives?: readonly InstanceName[] | undefined;
}

export type UniqueValueAvailability = "free" | "granted" | "duplicate" | "taken";

function lists({ children }: Grantee, child: ObjectRef): boolean {
  return children.some((each) => formatObjectKey(each) === formatObjectKey(child));
}

export function valueAvailabilityOf(wish: UniqueValueWish, grant: Granted | undefined): UniqueValueAvailability {
  if (grant === undefined) return "free";
  const { instance, value, child, live, relatives = [] } = wish;
  const hasValue = live !== undefined && (uniqueValuesOf(live).includes(value) || showsUniqueValue(live, value));
  const source =
    grant.grantees.find((each) => isSameInstance(each, instance)) ??
    // An adopted child brings its value along.
    grant.grantees.find((each) => (hasValue && lists(each, child)) || relatives.some((it) => isSameInstance(it, each)));
  if (source !== undefined) return source.isDuplicate && source !== grant.grantees[0] ? "duplicate" : "granted";
  return wish.predatesMark && grant.grantees.length > 0 ? "duplicate" : "taken";
}

/** The grantees once the wish is granted, or `undefined` if they stay as they are. */
export function granteesWith(wish: UniqueValueWish, grant: Granted | undefined): readonly Grantee[] | undefined {
  const [{ instance, child, isReserved }, availability, grantees] = [
    wish,
    valueAvailabilityOf(wish, grant),
    grant?.grantees ?? [],
  ];
  if (availability === "taken") return undefined;
  const own = grantees.find((each) => isSameInstance(each, instance));
  if (own === undefined)
    return [
      ...grantees,
      { ...instance, children: [child], isDuplicate: availability === "duplicate" || undefined, isReserved },
    ];
  const children = lists(own, child) ? own.children : [...own.children, child];
  if (children === own.children && (isReserved || !own.isReserved)) return undefined;
  return grantees.map((each) => (each === own ? { ...own, children, isReserved: own.isReserved && isReserved } : each));
}

/**
 * Whether a listed child may still have the value for this grantee. If somebody else has changed its `slipway/unique`, that frees nothing.
 *
 * @param isApplied whether the child is known to equal a render that lacks the value
 */
export function mayStillHaveValue(
  grantee: Grantee,
  live: KubernetesObject,
  grant: Granted,
  isApplied = false,
): boolean {
  const [id, isNoted] = [instanceLabelOf(grantee), uniqueValuesOf(live).includes(grant.value)];
  const label = live.metadata.labels?.[instanceLabel];
  if (label !== id)
    return isNoted && !grant.grantees.some((each) => instanceLabelOf(each) === label && lists(each, refOf(live)));
  const isOwnNote = managedFieldsOf(live).some(
    ({ manager, fieldsV1 }) =>
      manager?.endsWith(id) && treeAt(fieldsV1, ["f:metadata", "f:annotations", `f:${uniqueValuesAnnotation}`]),
  );
  return isOwnNote && !grantee.isReserved ? isNoted : !isApplied;
}

/** Whether an object belongs to none of the grantees. A copy in another namespace has the original's label. */
export function belongsToNoGrantee(live: KubernetesObject, { grantees }: Granted): boolean {
  const { namespace, labels } = live.metadata;
  const isOwner = (grantee: Grantee): boolean =>
    lists(grantee, refOf(live)) ||
    ((!namespace || namespace === grantee.namespace) && labels?.[instanceLabel] === instanceLabelOf(grantee));
  return grantees.length > 0 && !grantees.some(isOwner);
}
