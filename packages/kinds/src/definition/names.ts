import type { NamespacedName } from "@slipway/objects";
import { listFirst } from "@slipway/objects/internal";
import type { KindSpec } from "./kind-definition.ts";

/** The label on every object of a kind's instances, by which watches select. */
export const kindLabel = "slipway/kind";
/** The label that says which instance a child belongs to. */
export const instanceLabel = "slipway/instance";
/** The label on the Secret with an instance's generated values. That Secret is no child, so that nothing prunes it. */
export const generatedSecretLabel = "slipway/secrets-of";
/** On the generated Secret during an adoption: the keys whose values the user has chosen, separated by commas. */
export const seededAnnotation = "slipway/seeded";

/** The annotation on an object whose status a stand-in has written, and on the objects that it has made. */
export const simulatedAnnotation = "slipway/simulated";

/** The manager of what the controller writes as itself. */
export const controllerFieldManager = "slipway-controller";

/** The key of an instance: `shop/web`, or `web` if it is cluster-scoped. */
export function formatKey({
  namespace = "",
  name = "",
}: Partial<Record<keyof NamespacedName, string | undefined>>): string {
  return namespace === "" ? name : `${namespace}/${name}`;
}

export function parseInstanceKey(key: string): NamespacedName {
  const slash = key.indexOf("/");
  return { namespace: key.slice(0, Math.max(slash, 0)), name: key.slice(slash + 1) };
}

/** Lists the first few of many: `a, b, c and 7 more`. */
export function listSome(items: readonly string[], separator = ", ", most = 10): string {
  return listFirst(items, most, { separator });
}

export function countInstances(count: number): string {
  return `${count} ${count === 1 ? "instance" : "instances"}`;
}

/** Whether a user means this kind by `name`: its kind, its plural or a short name, in any case, with or without the group. */
export function isNameOf(
  { kind, plural, group, shortNames = [] }: Pick<KindSpec, "kind" | "plural" | "group" | "shortNames">,
  name: string,
): boolean {
  return [kind.toLowerCase(), plural, ...shortNames].some((word) =>
    [word, `${word}.${group}`].includes(name.toLowerCase()),
  );
}
