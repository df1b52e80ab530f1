import type { KindPreview } from "@slipway/kinds/controller";
import { printable } from "@slipway/kinds/operations";
import { isWorkload } from "@slipway/objects/facts";

/** For a kind that may not create pods. The plan's own dry runs have the rights of its user, so they say nothing about that. */
export function formatMissingPodRight(kind: string, { moving }: KindPreview): string {
  if (!moving.some(({ changes }) => changes.some(({ ref }) => isWorkload(ref)))) return "";
  const rule = '{ apiGroups: [""], resources: ["pods"], verbs: ["create"] }';
  return `Pods were not checked with the rights of ${printable(kind)}, and the controller will not check them. That needs a workload's class in its creates or ${rule} in its rules, and a publisher who may grant it.\n`;
}
