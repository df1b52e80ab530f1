/** What an adoption does to each child, for people: without secret values, and without Slipway's own bookkeeping. */

import { isKept, isKeptByOthers, type Parent } from "@slipway/deploy/engine";
import {
  type Difference,
  formatObjectKey,
  isJsonObject,
  jsonEquals,
  type KubernetesObject,
  lastAppliedAnnotation,
  MASK,
  type ObjectRef,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { rollsOut } from "@slipway/objects/facts";
import type { SecretValues } from "@slipway/objects/secrets";
import type { PassPlan } from "../instances/plan/plan-pass.ts";
import { adoptionAnnotation, asAdopted } from "../record/adoption-marks.ts";

export interface AdoptedChild {
  /**
   * What the adoption does to the object. `change` and `unchanged` are for what is the instance's child already, and
   * `delete` for what its new spec drops.
   */
  readonly action: "adopt" | "create" | "change" | "recreate" | "unchanged" | "blocked" | "delete";
  readonly ref: ObjectRef;
  readonly differences: readonly Difference[];
  /** Whether running pods are replaced. */
  readonly restarts: boolean;
  /** The fields of a Secret whose present values are replaced or removed. */
  readonly lostValues: readonly string[];
  /** Whether the adoption removes a label or annotation that tells a tool other than Helm, such as Argo CD, not to prune the object. */
  readonly losesKeepMark: boolean;
}

/** @param unsaid further labels, annotations and fields of `metadata` whose changes are left out */
export function describeAdoption(
  { changes, dropped }: PassPlan,
  adopted: readonly KubernetesObject[],
  parent: Parent,
  secrets: SecretValues,
  unsaid: readonly string[] = [],
): readonly AdoptedChild[] {
  const objects = new Map(adopted.map((each) => [formatObjectKey(refOf(each)), each]));
  const own = [...Object.keys(parent.labels), adoptionAnnotation, lastAppliedAnnotation, "ownerReferences", ...unsaid];
  const wanted = changes.map((change): AdoptedChild => {
    const { ref, key, body } = change.target;
    const live = objects.get(key);
    const all = "differences" in change ? (change.differences ?? []) : [];
    const differences = all.flatMap((each) => withoutOwn(each, own)).map((each) => mask(each, secrets));
    const isLost = ({ change, path }: Difference): boolean => change !== "added" && /^data\b/.test(path);
    const isUpdate = change.action === "change" || change.action === "unchanged";
    return {
      action:
        isUpdate && live !== undefined ? "adopt" : isUpdate && differences.length === 0 ? "unchanged" : change.action,
      ref,
      differences,
      restarts: rollsOut(ref) && all.some(({ path }) => path.startsWith("spec.template")),
      lostValues: ref.group === "" && ref.kind === "Secret" ? all.filter(isLost).map(({ path }) => path) : [],
      losesKeepMark:
        live !== undefined && isKept(live) && !isKept(body) && !isKeptByOthers(asAdopted(live, parent), parent),
    };
  });
  const going = dropped.filter(({ prune }) => prune !== "AfterNextChange");
  const nothing = { differences: [], restarts: false, lostValues: [], losesKeepMark: false };
  return [...wanted, ...going.map(({ ref }): AdoptedChild => ({ action: "delete", ref, ...nothing }))];
}

/** Leaves out the named fields of `metadata`, also where a whole map of labels or annotations comes or goes. */
function withoutOwn(difference: Difference, names: readonly string[]): readonly Difference[] {
  const { path } = difference;
  if (!/^metadata\b/.test(path)) return [difference];
  if (names.some((name) => path.includes(name))) return [];
  const side = difference.change === "added" ? "after" : "before";
  const value = difference.change === "added" ? difference.after : "before" in difference && difference.before;
  if (!isJsonObject(value)) return [difference];
  const rest = Object.entries(value).filter(([name]) => !names.includes(name));
  return rest.length === 0 ? [] : [{ ...difference, [side]: Object.fromEntries(rest) }];
}

/** Masks the secrets in a difference. What a secret value replaces is taken for a secret too. */
function mask(difference: Difference, secrets: SecretValues): Difference {
  const masked = secrets.maskDifference(difference);
  const isSecret = masked.change === "changed" && "after" in difference && !jsonEquals(masked.after, difference.after);
  return isSecret ? { ...masked, before: MASK } : masked;
}
