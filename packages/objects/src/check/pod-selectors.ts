import { isJsonObject, type JsonObject, type JsonValue } from "../json/json.ts";
import { formatReference, referenceOf } from "../manifests/reference.ts";
import { selectorMatches } from "../meta/match-labels.ts";
import { formatLabels, formatSelector, PodLabels } from "./selectors.ts";

const template = ["spec", "template", "metadata", "labels"] as const;

/** Kinds that create pods, with the path to the pod labels. */
const makers: ReadonlyMap<unknown, readonly string[]> = new Map<string, readonly string[]>([
  ["CronJob", ["spec", "jobTemplate", ...template]],
  ["DaemonSet", template],
  ["Deployment", template],
  ["Job", template],
  ["Pod", ["metadata", "labels"]],
  ["ReplicaSet", template],
  ["ReplicationController", template],
  ["StatefulSet", template],
]);

interface SelectorPlace {
  readonly path: readonly string[];
  /** The selector is a plain label map, without `matchLabels`. */
  readonly isPlain?: true;
}

const selector: SelectorPlace = { path: ["spec", "selector"] };

/** Kinds that select the pods of their own template. A Job gets its selector from the server. */
const ownSelectors: ReadonlyMap<unknown, SelectorPlace> = new Map([
  ["DaemonSet", selector],
  ["Deployment", selector],
  ["ReplicaSet", selector],
  ["ReplicationController", { ...selector, isPlain: true }],
  ["StatefulSet", selector],
]);

/** Kinds that select the pods of others. */
const otherSelectors: ReadonlyMap<unknown, SelectorPlace> = new Map([
  ["NetworkPolicy", { path: ["spec", "podSelector"] }],
  ["PodDisruptionBudget", selector],
  ["Service", { ...selector, isPlain: true }],
]);

export interface SelectorProblem<Subject> {
  readonly subject: Subject;
  readonly field: string;
  readonly fact: string;
}

interface Selecting<Subject> {
  readonly subject: Subject;
  readonly namespace: string;
  readonly selector: JsonObject;
  readonly field: string;
}

/** Checks the selectors in a set of built-in objects against the pods that the set creates. */
export class PodSelectors<Subject extends { readonly object: JsonObject }> {
  readonly #pods = new PodLabels();
  /** Objects that create pods. Their labels are indexed only if another object selects pods. */
  readonly #owners: JsonObject[] = [];
  readonly #selecting: Selecting<Subject>[] = [];

  add(subject: Subject): void {
    const { object } = subject;
    const other = otherSelectors.get(object.kind);
    const found = other && selectorAt(object, other);
    if (found !== undefined) this.#selecting.push({ subject, namespace: namespaceOf(object), ...found });
    if (makers.has(object.kind)) this.#owners.push(object);
  }

  /** Records that an unknown controller may create pods for `object`. */
  addUnknown(object: JsonObject): void {
    this.#pods.expectOthers(namespaceOf(object));
  }

  /** Yields the selectors that match no pod. A cluster accepts these. */
  *findUnmatched(): Generator<SelectorProblem<Subject>> {
    if (this.#selecting.length === 0) return;
    this.#pods.expectOthers("kube-system"); // the cluster's own, such as those of its DNS
    for (const owner of this.#owners.splice(0)) this.#pods.add(namespaceOf(owner), owner, podLabelsOf(owner));
    for (const { subject, namespace, selector: wanted, field } of this.#selecting) {
      const missed = this.#pods.findMissed(namespace, wanted);
      if (missed === undefined) continue;
      const [near] = missed;
      const hint =
        near === undefined
          ? ""
          : ` Those of ${formatReference(referenceOf(near.owner))} have ${formatLabels(near.labels)}.`;
      yield { subject, field, fact: `${formatSelector(wanted)} selects none of the pods here.${hint}` };
    }
  }
}

/** Returns a problem if a workload does not select its own pods, which a cluster would reject. */
export function findOwnMismatch(object: JsonObject): Omit<SelectorProblem<never>, "subject"> | undefined {
  const own = ownSelectors.get(object.kind);
  const selected = own && selectorAt(object, own);
  const pod = podLabelsOf(object);
  if (selected === undefined || selectorMatches(selected.selector, pod)) return undefined;
  const fact =
    `${formatSelector(selected.selector)} does not select the pods of the template, which have ` +
    `${formatLabels(pod)}. Make them the same.`;
  return { field: selected.field, fact };
}

/** The path to the pod spec of a kind that creates pods. */
export function podSpecPath(kind: unknown): readonly string[] | undefined {
  const labels = makers.get(kind);
  return labels && [...labels.slice(0, -2), "spec"];
}

export function podLabelsOf(owner: JsonObject): JsonObject {
  const labels = memberAt(owner, makers.get(owner.kind) ?? []);
  return isJsonObject(labels) ? labels : {};
}

/** `undefined` for an empty one, which selects everything or nothing. */
function selectorAt(
  object: JsonObject,
  { path, isPlain }: SelectorPlace,
): Pick<Selecting<never>, "selector" | "field"> | undefined {
  const found = memberAt(object, path);
  if (!isJsonObject(found)) return undefined;
  for (const _ in found) return { selector: isPlain === true ? { matchLabels: found } : found, field: path.join(".") };
  return undefined;
}

function memberAt(object: JsonObject, path: readonly string[]): JsonValue | undefined {
  let value: JsonValue | undefined = object;
  for (const name of path) value = isJsonObject(value) ? value[name] : undefined;
  return value;
}

export function namespaceOf({ metadata }: JsonObject): string {
  return isJsonObject(metadata) && typeof metadata.namespace === "string" ? metadata.namespace : "";
}
