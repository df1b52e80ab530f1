/** Finds the fields that differ between two runs of helm, and the values that take the place of their generated text. */
import { diffObjects } from "@slipway/objects";
import { keyOf, namesCredential } from "./credentials.ts";
import { type Baseline, type Change, type Entry, entriesOf, isChecksum, nameOf, placeOf } from "./outline.ts";
import type { Prober } from "./prober.ts";
import { describeSighting, traceValues, valuesAt, warningWith } from "./sightings.ts";
import { isReference, isUnset, type Leaf, likeliest } from "./value-paths.ts";

/** A generator, or a fallback to a variable, which may hold generated text. */
const randomCall = /\b(?:rand[A-Z]|gen[A-Z]|uuidv4|now\b|bcrypt|htpasswd|default \$)/;

/** Some marks fail a render, and finding those takes more. So of many unset values, only a few are tried for each field. */
const maxTried = { all: 40, forEach: 5 } as const;

export async function warnOfRandomOutput(prober: Prober): Promise<string[]> {
  const random = randomFields(prober.baseline);
  const traces = await traceValues(prober, random.length > 0 ? valuesToTry(prober, random) : []);
  const replacesRandom = (place: Change): boolean => prober.replacedAt(place).some(({ isRandom }) => isRandom);
  const unnamed = random.flatMap(({ object, field }) => (field === "metadata.name" ? object : []));
  const lines = random.map((entry) => {
    const object = unnamed.includes(entry.object) ? entry.object.replace(/\/.*/, "/*") : entry.object;
    return describeSighting({ place: placeOf({ ...entry, object }), values: valuesAt(entry, traces, replacesRandom) });
  });
  return warningWith("its output differs between two runs", [...lines, ...reorderedLists(prober, random)]);
}

function randomFields(baseline: Baseline): Entry[] {
  return [
    ...entriesOf(baseline.outline).filter((entry) => baseline.isRandom(entry)),
    ...entriesOf(baseline.repeated).filter(({ object, field }) => !baseline.outline.get(object)?.has(field)),
  ];
}

/** An outline does not show the order of a list whose items have names. */
function reorderedLists({ output }: Prober, random: readonly Entry[]): string[] {
  return output.objects.flatMap((first, index) => {
    const [name, second = first] = [nameOf(first), output.repeated?.[index]];
    if (name !== nameOf(second) || random.some(({ object }) => object === name)) return [];
    return diffObjects(first, second, { showSecrets: true }).map(({ path }) => `${name} ${path}`);
  });
}

function valuesToTry(prober: Prober, random: readonly Entry[]): Leaf[] {
  const unset = prober.leaves.filter((leaf) => isUnset(leaf) && !isReference(leaf));
  if (unset.length <= maxTried.all) return unset;
  return [
    ...unset.filter(({ path }) => namesCredential(path)),
    ...unset.filter(prober.passedTo(randomCall)),
    ...random
      .filter(({ object, field, lines }) => !isChecksum(object, field, lines))
      .flatMap((entry) => likeliest(unset, keyOf(entry), maxTried.forEach)),
  ];
}
