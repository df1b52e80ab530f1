/** The rule that a take-over disturbs nothing. A first revision has no waves, so its changes would reach all tenants at once. */
import { holdsData, shortName } from "@slipway/deploy/engine";
import { builtInScope, type Difference, type ObjectRef, objectAt } from "@slipway/objects";
import { isWorkload } from "@slipway/objects/facts";
import type { AdoptedChild } from "../preview/describe-adoption.ts";
import { adoptionAnnotation } from "../record/adoption-marks.ts";

/**
 * Says what the changes would restart, replace or delete.
 * @param left the instance's children that the kind does not render
 */
export function findHarm(changes: readonly AdoptedChild[], left: readonly ObjectRef[]): string | undefined {
  const facts = changes.flatMap((change) => {
    const harm = harmOf(change, left);
    return harm === undefined ? [] : `${shortName(change.ref)} ${harm}`;
  });
  if (facts.length === 0) return undefined;
  const addsChecksum = changes.some(
    ({ restarts, differences }) => restarts && /slipway\/[\w-]*checksum/.test(JSON.stringify(differences)),
  );
  const later = addsChecksum ? "add restart-on-config-change" : "improve it";
  return `${facts.join("; ")}. Render what runs today, and ${later} in the next revision, which moves in waves.`;
}

function harmOf(
  { action, ref, differences, restarts, lostValues, losesKeepMark }: AdoptedChild,
  left: readonly ObjectRef[],
): string | undefined {
  if (action === "delete") return "would be deleted";
  if (action === "recreate") return "would be replaced";
  if (action === "create") {
    const former = left.find(({ group, kind }) => group === ref.group && kind === ref.kind);
    const mayRunOrStore = isWorkload(ref) || holdsData(ref) || builtInScope(ref) === undefined;
    if (former && mayRunOrStore) return `would replace ${shortName(former)}`;
    // The children of a new nested instance are not compared with anything.
    const running =
      builtInScope(ref) === undefined ? left.find((each) => isWorkload(each) || holdsData(each)) : undefined;
    return running && `is new, and may want ${shortName(running)}, which lacks the annotation ${adoptionAnnotation}`;
  }
  if (losesKeepMark) return "would lose the mark that keeps it";
  const isCustom = builtInScope(ref) === undefined;
  if ((isCustom || ref.kind === "Service") && differences.some(replacesSetting))
    return "would lose the value of an annotation, for which a cloud may replace it";
  const content = differences.filter(({ path }) => !/^metadata\b/.test(path));
  if (content.length === 0) return undefined;
  if (restarts || ref.kind === "Pod") return "would restart";
  if (lostValues.length > 0) return `would lose the value of ${lostValues.join(", ")}`;
  const removed = ref.kind === "ConfigMap" ? content.find(({ change }) => change === "removed") : undefined;
  if (removed !== undefined) return `would lose ${removed.path}`;
  if (isCustom) return "would change, for which its controller may restart pods";
  const replicas = content.find(({ path }) => path === "spec.replicas");
  if (replicas?.change === "changed" && Number(replicas.after) < Number(replicas.before)) return "would lose pods";
  return ref.kind === "Service" ? "would change, which can cut its clients off" : undefined;
}

/** Whether an annotation changes or goes, other than those with which an operator notices its own changes. */
function replacesSetting(difference: Difference): boolean {
  const { path } = difference;
  if (!path.startsWith("metadata.annotations") || !("before" in difference)) return false;
  const keys = path === "metadata.annotations" ? Object.keys(objectAt(difference.before)) : [path];
  return keys.some((key) => !/last-applied|hash|checksum/.test(key));
}
