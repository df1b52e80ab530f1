/** Judges whether the output with a cure still is a whole application. */
import { type Entry, entriesOf, type Outline } from "./outline.ts";

/** The fields that refer to an object, by its kind. */
const referringFields: ReadonlyMap<string, RegExp> = new Map([
  ["Secret", /secret(?:Name|(?:Key)?Ref\.name|\.name|s\[[^\]]*\]\.name)$/i],
  ["ConfigMap", /configMap(?:Name|(?:(?:Key)?Ref)?\.name)$/i],
  ["PersistentVolumeClaim", /\.claimName$/],
  ["ServiceAccount", /\.serviceAccount(?:Name)?$|^subjects\[.*\]\.name$/],
]);

/** Fields whose text may equal the name of an object without meaning it. */
const ownFields =
  /(?:^|\.)(?:metadata\.name$|(?:labels|selector|labelSelector|podSelector)\.)|\.(?:image|mountPath|subPath|path|key|port|targetPort)$|(?:ontainers|ports|volumes|volumeMounts|env)\[[^\]]*\]\.name$/;

function kindOf(object: string): string {
  return object.replace(/\/.*/, "");
}

/** The present name of an object, which has the key of the plain render. */
export function nameIn(outline: Outline, object: string): string | undefined {
  return outline.get(object)?.get("metadata.name")?.[0];
}

/** Matches a name as a word, also in the address of a StatefulSet's pod, but not as a URL's scheme or in a path. */
export function mentionOf(name: string): RegExp {
  return new RegExp(`(?<![\\w-]|(?<!/)/)${name.replace(/[^\w-]/g, "\\$&")}(?=(?:-\\d+)?(?![\\w-]|://))`, "g");
}

/** The fields that refer to the object with this `Kind/name`. */
export function referencesTo(target: string, outline: Outline): Entry[] {
  const [kind, name] = [kindOf(target), target.slice(target.indexOf("/") + 1)];
  const mention = mentionOf(name);
  // In free text, a name that several objects have stands for the Service.
  const isMeantByText =
    kind === "Service" || ![...outline.keys()].some((each) => each !== target && nameIn(outline, each) === name);
  return entriesOf(outline).filter(({ field, lines }) => {
    if (!lines.some((line) => line.search(mention) >= 0)) return false;
    const [wanted] = [...referringFields].find(([, pattern]) => pattern.test(field)) ?? [];
    return wanted === undefined ? isMeantByText && !ownFields.test(field) : wanted === kind;
  });
}

/** The references to objects that are renamed or gone. */
export function deadReferences(before: Outline, after: Outline): (Entry & { readonly target: string })[] {
  return [...before.keys()]
    .filter((target) => nameIn(before, target) !== nameIn(after, target))
    .flatMap((target) => referencesTo(target, after).map((entry) => ({ ...entry, target })));
}

/** The addresses that have changed, but not to the name that their Service has now. */
export function strayAddresses(before: Outline, after: Outline): ReturnType<typeof deadReferences> {
  const objects = [...before.keys()];
  return objects
    .filter((each) => kindOf(each) === "Service")
    .flatMap((target) => {
      const names = objects.flatMap((each) =>
        nameIn(before, each) === nameIn(before, target) ? (nameIn(after, each) ?? []) : [],
      );
      return referencesTo(target, before).flatMap((entry) => {
        const text = after.get(entry.object)?.get(entry.field)?.join("\n");
        return text === undefined || names.some((name) => mentionOf(name).test(text)) ? [] : { ...entry, target };
      });
    });
}

/** Whether an object, an image, or something that a pod mounts or reads is lost. A Secret may give way to another one. */
export function losesParts(before: Outline, after: Outline): boolean {
  const left = partsOf(after);
  return (
    [...partsOf(before)].some(([part, count]) => (left.get(part) ?? 0) < count) ||
    entriesOf(before).some((entry) => isMissedKey(entry, after))
  );
}

/** Counted, because a cure may rename objects, containers and volumes. */
function partsOf(outline: Outline): Map<string, number> {
  const parts = entriesOf(outline).flatMap(({ object, field, lines }) => {
    if (field === "kind") return kindOf(object) === "Secret" ? [] : lines;
    if (/\.(?:image|mountPath)$/.test(field)) return lines;
    if (/\.env\[.*\.secretKeyRef\.name$/.test(field)) return field.slice(field.indexOf(".env["));
    const isSource =
      /\.(?:volumes|envFrom)\[/.test(field) && [...referringFields.values()].some((each) => each.test(field));
    return isSource ? lines.map(() => "source") : [];
  });
  const counts = new Map<string, number>();
  for (const part of parts) counts.set(part, (counts.get(part) ?? 0) + 1);
  return counts;
}

/** Whether a key has left a Secret or ConfigMap from which a pod still takes that key, or all keys. */
function isMissedKey({ object, field }: Entry, after: Outline): boolean {
  if (!field.startsWith("data.") || after.get(object)?.has(field) !== false) return false;
  const key = field.slice("data.".length);
  // A key with a dot is a file, which `envFrom` only happens to pass on.
  const isNeedless = key.includes(".") || entriesOf(after).some((each) => each.field.includes(`.env[${key}]`));
  return referencesTo(`${kindOf(object)}/${nameIn(after, object)}`, after).some((use) => {
    if (use.field.includes(".envFrom[")) return !isNeedless;
    const keys = use.field.replace(/\w+$/, use.field.endsWith("KeyRef.name") ? "key" : "items[].key");
    return after.get(use.object)?.get(keys)?.includes(key) ?? true;
  });
}
