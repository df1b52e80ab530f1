import type { Difference } from "@slipway/objects";

/** How many differences of one object a plan shows, unless more are essential. `slipway diff` shows them all. */
const maxShown = 3;

const essentialField = /^(?:image(?:Name|Tag)?|command|args|volume(?:s|Mounts|Devices|ClaimTemplates))$/;

/** Whether it changes an image, a command or a volume, or a whole container. A plan never leaves these out. */
export function isEssential({ path, change }: Difference): boolean {
  if (path.startsWith("storage of the claim ")) return true;
  const fields = path.replace(/\[(?:"[^"]*"|[^\]"])*\]/g, "").split(".");
  if (change === "reordered" || fields[0] !== "spec") return false;
  if (fields.some((field) => /^(?:labels|annotations|\w+Probe)$/.test(field))) return false;
  return fields.some((field) => essentialField.test(field)) || /^(?:c|initC)ontainers$/.test(fields.at(-1) ?? "");
}

/** Keeps all essential differences and the replicas, and the first of the others while there is room. */
export function chooseDifferences(differences: readonly Difference[], most: number = maxShown): readonly Difference[] {
  const isKept = (each: Difference): boolean => isEssential(each) || each.path === "spec.replicas";
  let room = most - differences.filter(isKept).length;
  return differences.filter((each) => isKept(each) || room-- > 0);
}
