import { type KubernetesKind, kubernetesKinds } from "../kubernetes/kinds.ts";
import { formatApiVersion, parseApiVersion } from "../meta/gvk.ts";
import { kubernetesRelease } from "../meta/kubernetes-release.ts";
import { builtInScope } from "../meta/scope.ts";
import { suggest } from "../util/suggest.ts";
import type { FieldProblem, ObjectProblem } from "./object-problem.ts";
import { removedIn } from "./removed-versions.ts";

/** What is known about an apiVersion and kind without contacting a cluster. */
export type KindFinding =
  | { readonly is: "of Kubernetes"; readonly kind: KubernetesKind }
  | { readonly is: "wrong"; readonly problem: FieldProblem }
  /** A kind that needs a custom definition. */
  | { readonly is: "custom" }
  /** An alpha or beta version, which clusters serve only if it is enabled. */
  | { readonly is: "uncertain" };

export function findKind(apiVersion: unknown, name: unknown): KindFinding {
  const kinds = kubernetesKinds();
  if (typeof name !== "string" || name === "") return wrong("MISSING_FIELD", "kind", "it is required.");
  if (typeof apiVersion !== "string" || apiVersion === "") {
    const [known] = kinds.filter(({ kind }) => kind === name);
    const remedy = known === undefined ? "" : ` Write ${apiVersionOf(known)}.`;
    return wrong("MISSING_FIELD", "apiVersion", `it is required.${remedy}`);
  }
  const { group, version } = parseApiVersion(apiVersion);
  const kind = kinds.find((each) => each.kind === name && each.group === group && each.version === version);
  if (kind !== undefined) return { is: "of Kubernetes", kind };
  const namesakes = kinds.filter((each) => each.kind === name);
  const successor = namesakes.find((each) => each.group === group) ?? namesakes[0];
  const release = removedIn(apiVersion, name);
  if (release !== undefined) {
    const remedy = successor === undefined ? "It has no successor." : `Write ${apiVersionOf(successor)}.`;
    return wrong(
      "REMOVED_VERSION",
      "apiVersion",
      `Kubernetes ${release} removed ${name} from ${apiVersion}. ${remedy}`,
    );
  }
  const ofGroup = kinds.filter((each) => each.group === group);
  if (builtInScope({ group, kind: name }) !== undefined && !/^v\d+$/.test(version)) return { is: "uncertain" };
  if (ofGroup.length === 0 && group.includes(".")) return { is: "custom" };
  const fact = `${kubernetesRelease} has no ${name} in ${apiVersion}.`;
  if (successor !== undefined) {
    return wrong("UNKNOWN_KIND", "apiVersion", `${fact} Write ${apiVersionOf(successor)}.`);
  }
  const near = nearest(name, ofGroup) ?? nearest(name, kinds);
  if (near === undefined) return wrong("UNKNOWN_KIND", "kind", fact);
  const where = apiVersionOf(near) === apiVersion ? "" : ` of ${apiVersionOf(near)}`;
  return wrong("UNKNOWN_KIND", "kind", `${fact} Did you mean ${near.kind}${where}?`);
}

/**
 * Detects a built-in kind in a group that resembles its own. Only a misspelling within k8s.io is an error: Kubernetes
 * reserves that domain, whereas any other group may really exist.
 */
export function findMisspelledGroup(
  apiVersion: string,
  name: string,
): (FieldProblem & Pick<ObjectProblem, "severity">) | undefined {
  const { group } = parseApiVersion(apiVersion);
  // The newest kinds may still be in use as the CRDs that they come from, as StorageVersionMigration is in migration.k8s.io.
  const namesakes = kubernetesKinds().filter(({ kind, isOfNextRelease }) => kind === name && !isOfNextRelease);
  const isReserved = reservedDomain.test(group);
  const stem = (text: string): string => (isReserved ? text.replace(reservedDomain, "") : text);
  const near = namesakes.find((each) => suggest(stem(each.group), [stem(group)]) !== undefined);
  const meant = near ?? (isReserved ? namesakes[0] : undefined);
  if (meant === undefined) return undefined;
  return {
    code: "UNKNOWN_KIND",
    severity: isReserved && near !== undefined ? "error" : "warning",
    field: "apiVersion",
    fact: `${kubernetesRelease} has no ${name} in ${apiVersion}. Did you mean ${apiVersionOf(meant)}?`,
  };
}

const reservedDomain = /\.k8s\.io$/;

function apiVersionOf({ group, version }: KubernetesKind): string {
  return formatApiVersion(group, version);
}

function nearest(name: string, kinds: readonly KubernetesKind[]): KubernetesKind | undefined {
  const near = suggest(
    name,
    kinds.map(({ kind }) => kind),
  );
  return kinds.find(({ kind }) => kind === near);
}

function wrong(code: FieldProblem["code"], field: string, fact: string): KindFinding {
  return { is: "wrong", problem: { code, field, fact } };
}
