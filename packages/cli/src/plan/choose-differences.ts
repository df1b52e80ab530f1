import { type Difference, isJsonArray, isJsonObject, type JsonValue } from "@slipway/objects";

/** How many differences of one object a plan shows, unless more are essential. `slipway diff` shows them all. */
const maxShown = 3;

const essentialField = /^(?:image(?:Name|Tag)?|command|args|volume(?:s|Mounts|Devices|ClaimTemplates))$/;
const incidentalField = /^(?:labels|annotations|\w+Probe|openAPIV3Schema)$/;

/** Whether it changes an image, a command or a volume, or a whole container. A plan never leaves these out. */
export function isEssential(difference: Difference): boolean {
  const { path, change } = difference;
  if (path.startsWith("storage of the claim ")) return true;
  const fields = path.replace(/\[(?:"[^"]*"|[^\]"])*\]/g, "").split(".");
  if (change === "reordered" || fields[0] !== "spec") return false;
  if (fields.some((field) => incidentalField.test(field))) return false;
  if ("before" in difference && holdsEssential(difference.before)) return true;
  if ("after" in difference && holdsEssential(difference.after)) return true;
  return fields.some((field) => essentialField.test(field)) || /^(?:c|initC)ontainers$/.test(fields.at(-1) ?? "");
}

function holdsEssential(value: JsonValue | undefined): boolean {
  if (isJsonArray(value)) return value.some(holdsEssential);
  if (!isJsonObject(value)) return false;
  return Object.entries(value).some(
    ([field, member]) => !incidentalField.test(field) && (essentialField.test(field) || holdsEssential(member)),
  );
}

/** Keeps all essential differences and the replicas, and the first of the others while there is room. */
export function chooseDifferences(differences: readonly Difference[], most: number = maxShown): readonly Difference[] {
  const isKept = (each: Difference): boolean => isEssential(each) || each.path === "spec.replicas";
  let room = most - differences.filter(isKept).length;
  const chosen = differences.filter((each) => isKept(each) || room-- > 0);
  // Counting a single difference takes a line too.
  return chosen.length === differences.length - 1 ? differences : chosen;
}
