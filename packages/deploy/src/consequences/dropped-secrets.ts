/** A generated value that no child has any more, or that a container no longer gets. What it has encrypted or protected may be out of reach then. */
import { diffObjects, isSecret, type JsonValue, type KubernetesObject, textMapAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isHook, keyOf } from "@slipway/objects/facts";
import { decodeBase64, encodeBase64 } from "@slipway/objects/secrets";
import type { Comparison, Consequence } from "./consequence.ts";
import { ContainerInputs } from "./container-inputs.ts";

export function findDroppedSecrets({ before, after, secrets = {} }: Comparison): readonly Consequence[] {
  const entries = Object.entries(secrets);
  if (entries.length === 0) return [];
  const wanted = after.map(contentOf);
  const readers = readersOf(before, after);
  return entries.flatMap(([key, value]): Consequence[] => {
    const has = finderOf(value);
    const holder = wanted.some(has) ? undefined : before.find((each) => has(contentOf(each)));
    if (holder !== undefined) return [{ reason: "SecretDropped", ref: refOf(holder), key }];
    return readers.flatMap(({ container: { workload, name }, had, heirs }): Consequence[] => {
      const isLost = ([place, text]: readonly [string, string]): boolean =>
        heirs.every((gets) => (text === value && !has(gets.get(place) ?? value)) || ![...gets.values()].some(has));
      const [place] = [...had].find((each) => has(each[1]) && isLost(each)) ?? [];
      return place === undefined ? [] : [{ reason: "SecretUnread", ref: refOf(workload), key, container: name, place }];
    });
  });
}

/**
 * Whether `before` has this generated value merely in addition to what `after` has. It has not if it has the value in place of
 * another, or lacks a generated value that `after` has, as after a key was renamed. A program may have stored such a password.
 */
export function isOnlyAddedSecret(key: string, comparison: Comparison): boolean {
  const { before, after, secrets = {} } = comparison;
  const has = finderOf(secrets[key] ?? "");
  const wanted = new Map(after.map((each) => [keyOf(each), each]));
  const replacesField = before.some((live) => {
    const other = wanted.get(keyOf(live));
    const differences = other === undefined ? [] : diffObjects(live, other, { showSecrets: true });
    const texts = differences.flatMap((each) => (each.change === "changed" ? textsIn(each.before) : []));
    return texts.some(has) || (isSecret(live) && texts.map(decodeBase64).some(has));
  });
  const replacesInput = readersOf(before, after).some(({ had, heirs }) =>
    [...had].some(([place, text]) => has(text) && heirs.some((gets) => gets.has(place))),
  );
  const dropped = findDroppedSecrets({ ...comparison, before: after, after: before });
  return !replacesField && !replacesInput && dropped.length === 0;
}

function finderOf(value: string): (content: string) => boolean {
  const forms = [value, encodeBase64(value), encodeURIComponent(value.toWellFormed())];
  return (content) => forms.some((form) => content.includes(form));
}

/** A container that runs now, with what it gets, and what each container gets that may be its successor. */
interface Reader {
  readonly container: ContainerInputs;
  readonly had: ReadonlyMap<string, string>;
  readonly heirs: readonly ReadonlyMap<string, string>[];
}

function readersOf(before: readonly KubernetesObject[], after: readonly KubernetesObject[]): readonly Reader[] {
  const inputsOf = (each: ContainerInputs): Reader["had"] => new Map([...each.settings(), ...each.files()]);
  const [earlier, later] = [ContainerInputs.of(before), ContainerInputs.of(after)];
  const [known, byId] = [new Set(earlier.map(({ id }) => id)), new Map(later.map((each) => [each.id, each]))];
  const [live, wanted] = [new Set(before.map(keyOf)), new Set(after.map(keyOf))];
  const fresh = later.filter(({ id, workload }) => !known.has(id) && !isHook(workload));
  return earlier.flatMap((container) => {
    const [namesake, key] = [byId.get(container.id), keyOf(container.workload)];
    const renamed = ({ workload, name }: ContainerInputs): boolean =>
      wanted.has(key) ? keyOf(workload) === key : !live.has(keyOf(workload)) && name === container.name;
    const heirs = namesake ? [namesake] : fresh.filter(renamed);
    return heirs.length === 0 ? [] : { container, had: inputsOf(container), heirs: heirs.map(inputsOf) };
  });
}

function contentOf(object: KubernetesObject): string {
  const { metadata, status: _, ...content } = object;
  const decoded = isSecret(object) ? Object.values(textMapAt(object, "data")).map(decodeBase64) : [];
  return textsIn([content as JsonValue, metadata.annotations ?? {}, decoded]).join("\0");
}

function textsIn(value: JsonValue | undefined): readonly string[] {
  if (typeof value === "string") return [value];
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(textsIn) : [];
}
