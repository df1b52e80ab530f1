/** Writes the lines with which an author gets past a refusal, so that they fit other instances too. Nothing here reads the cluster. */

import { type Mount, mountsOf, REPLACE_ON_CHANGE } from "@slipway/deploy/engine";
import { type KubernetesObject, numberAt, type ObjectRef } from "@slipway/objects";
import { groupBy, immutableDifferences, keyOf, remedy } from "@slipway/objects/facts";
import { amendChildren, type KeptClaim } from "../../guest/amend-children.ts";
import { matchName } from "../../record/name-patterns.ts";

export interface RenderedInstance {
  /** The instance's name. */
  readonly instance: string;
  readonly wanted: readonly KubernetesObject[];
}

export const pasteSnippetAdvice = 'begin render with this call from "slipway/kinds":';

/** The hash with which core ends a generated name. It differs between instances. */
const generatedEnd = /-c8[0-9a-f]{6}(?:-[\d*]+)?$/;

const nameOf = ({ metadata }: KubernetesObject): string => metadata.name ?? "";

export function annotateSnippet(
  name: "AllowPrune" | "AllowReplacement",
  child: KubernetesObject,
  rendering: RenderedInstance,
): string {
  return remedy(name, JSON.stringify(selectorOf(child, rendering)));
}

/** The call of `annotate` that allows unmounting a claim, or `undefined` if no child is left to carry the annotation. */
export function unmountSnippet(
  { claim, workload, isFromTemplate }: Mount,
  rendering: RenderedInstance,
): string | undefined {
  const carrier = carrierFor(workload, rendering);
  const pattern = patternOf(isFromTemplate ? claim.name.replace(/\d+$/, "*") : claim.name, rendering.instance);
  return carrier && remedy("AllowUnmount", carrier, JSON.stringify(pattern));
}

/** The call of `annotate` that allows abandoning a Namespace, or `undefined` if no child is left to carry the annotation. */
export function abandonSnippet(namespace: KubernetesObject, rendering: RenderedInstance): string | undefined {
  const carrier = carrierFor(namespace, rendering);
  return carrier && remedy("AllowUnmount", carrier, JSON.stringify(patternOf(nameOf(namespace), rendering.instance)));
}

/** The call of `annotate` that allows another data path, or `undefined` if no child is left to carry the annotation. */
export function dataPathSnippet({ workload }: Mount, path: string, rendering: RenderedInstance): string | undefined {
  const carrier = carrierFor(workload, rendering);
  const steps = path.split("/").map((step) => replaceWords(step, rendering.instance, "{name}"));
  return carrier && remedy("AllowDataPath", carrier, JSON.stringify(steps.join("/")));
}

/** The quoted selector of the child that carries a consent about this workload. */
function carrierFor(workload: KubernetesObject, rendering: RenderedInstance): string | undefined {
  const { wanted } = rendering;
  const carrier =
    wanted.find((each) => keyOf(each) === keyOf(workload)) ??
    wanted.find(({ kind }) => kind === workload.kind) ??
    wanted[0];
  return carrier && JSON.stringify(selectorOf(carrier, rendering));
}

/** The arguments of `keepClaim` that give a new volume the claims of a lost one, if that is possible. */
export function keptClaimOf(lost: Mount, next: Mount, { wanted, instance }: RenderedInstance): KeptClaim | undefined {
  const { workload, volume } = next;
  const areTemplates = lost.isFromTemplate && next.isFromTemplate;
  const isTaken = wanted.some((each) => each !== workload && keyOf(each) === keyOf(lost.workload));
  if (areTemplates && isTaken) return undefined;
  const isReplicated = [lost, next].some(
    (each) => each.isFromTemplate && (numberAt(each.workload, "spec", "replicas") ?? 1) > 1,
  );
  const isRendered = ({ claim }: Mount): boolean =>
    wanted.some((each) => each.kind === claim.kind && nameOf(each) === claim.name);
  if (!areTemplates && (isReplicated || !(next.isFromTemplate || [lost, next].some(isRendered)))) return undefined;
  const earlier = Object.entries(
    areTemplates
      ? {
          ...(lost.volume !== volume && { template: lost.volume }),
          ...(nameOf(lost.workload) !== nameOf(workload) && { statefulSet: nameOf(lost.workload) }),
        }
      : { claim: lost.claim.name },
  );
  if (earlier.length === 0) return undefined;

  // Charts shorten the Helm release's name or add their own, so `*` for what the names share fits more instances than `{name}`.
  const names = [volume, ...earlier.map(([, name]) => name)].filter((name) => hasWords(name, instance));
  const rivals = wanted.filter((each) => each !== workload && each.kind === workload.kind && mountsOf(each).length > 0);
  const words = nameOf(workload).split("-");
  const shared = words
    .map((_, index) => words.slice(0, words.length - index).join("-"))
    .filter((start) => hasWords(start, instance) && names.every((name) => hasWords(name, start)))
    .find((start) => !rivals.some((each) => nameOf(each).endsWith(nameOf(workload).slice(start.length))));
  // No pattern can repeat a hash, so each instance gets a line of its own.
  const isGenerated = [nameOf(workload), lost.claim.name].some((name) => generatedEnd.test(name));
  const general = (name: string): string =>
    isGenerated ? name : patternOf(shared ? replaceWords(name, shared, "*") : name, instance);
  return {
    workload: `${workload.kind}/${general(nameOf(workload))}`,
    volume: general(volume),
    earlier: Object.fromEntries(earlier.map(([key, name]) => [key, general(name)])),
  };
}

export function keepClaimSnippet({ workload, volume, earlier }: KeptClaim): string {
  const fields = Object.entries(earlier).map(([key, name]) => `${key}: ${JSON.stringify(name)}`);
  return remedy("KeepClaim", `${JSON.stringify(workload)}, ${JSON.stringify(volume)}, { ${fields.join(", ")} }`);
}

/**
 * The call of `annotate` that allows replacing a StatefulSet, if with its earlier claims it differs from the live one
 * in an immutable field.
 */
export function replacementSnippet(
  live: KubernetesObject,
  keptClaims: readonly KeptClaim[],
  rendering: RenderedInstance,
): string | undefined {
  const { wanted, instance } = rendering;
  const amended = amendChildren(wanted, { name: instance, annotations: [], keptClaims: [...keptClaims] });
  const index = amended.findIndex((each) => keyOf(each as KubernetesObject) === keyOf(live)); // they are the same objects
  const [given, next] = [wanted[index], amended[index] as KubernetesObject | undefined];
  if (live.kind !== "StatefulSet" || given === undefined || next === undefined) return undefined;
  const isMarked = given.metadata.annotations?.[REPLACE_ON_CHANGE] === "true";
  const differs = immutableDifferences(live, next).some(({ keep }) => keep === undefined);
  return differs && !isMarked ? annotateSnippet("AllowReplacement", given, rendering) : undefined;
}

/** The shortest end of the child's name that tells it from the others of its kind. */
function selectorOf(child: KubernetesObject, { wanted, instance }: RenderedInstance): string {
  const others = wanted.filter((each) => each.kind === child.kind && keyOf(each) !== keyOf(child)).map(nameOf);
  if (others.length === 0) return child.kind;
  const whole = patternOf(nameOf(child), instance);
  const words = whole.split("-").slice(1);
  const end = words
    .map((_, index) => words.slice(-1 - index).join("-"))
    .find(
      (each) => !/[*{]/.test(each) && others.every((other) => matchName(`*-${each}`, other, instance) === undefined),
    );
  return `${child.kind}/${end === undefined ? whole : `*-${end}`}`;
}

function patternOf(name: string, instance: string): string {
  return replaceWords(name, instance, "{name}").replace(generatedEnd, "-*");
}

function hasWords(name: string, words: string): boolean {
  return `-${name}-`.includes(`-${words}-`);
}

/** A pattern has at most one `*`, but `{name}` wherever the name occurs. `withCommonRemedies` corrects a mere coincidence. */
function replaceWords(name: string, words: string, replacement: "*" | "{name}"): string {
  const replaced = `-${name}-`.replace(`-${words}-`, `-${replacement}-`).slice(1, -1);
  return replacement === "*" || replaced === name ? replaced : replaceWords(replaced, words, replacement);
}

export function unmountCommand(mounts: readonly Mount[]): string {
  return claimCommands(
    "ReleaseClaim",
    mounts.map(({ claim }) => claim),
  );
}

export function claimCommands(name: "ReleaseClaim" | "ReleaseChild", claims: readonly ObjectRef[]): string {
  return [...groupBy(claims, ({ namespace }) => namespace)]
    .map(([namespace, some]) =>
      remedy(name, `pvc ${[...new Set(some.map((each) => each.name))].join(" ")} -n ${namespace}`),
    )
    .join(", and ");
}
