import type { GroupVersionKind } from "@slipway/objects";

type GroupKind = Pick<GroupVersionKind, "group" | "kind">;

const kindInCommand = /(?<=\b(?:slipway (?:kinds \w+|explain)|kubectl get) )\w+(?!\.?\w)/g;

/**
 * Adds the group to the kind in each command of a text, if the cluster has another kind of that name.
 *
 * @param meant the kinds that the text is about. A name that two of them share stays as it is.
 */
export function withKindGroups(text: string, meant: readonly GroupKind[], served: readonly GroupKind[]): string {
  return text.replace(kindInCommand, (name) => {
    const groupsIn = (kinds: readonly GroupKind[]): ReadonlySet<string> =>
      new Set(kinds.flatMap(({ kind, group }) => (kind.toLowerCase() === name.toLowerCase() ? group : [])));
    const [group, another] = groupsIn(meant);
    return group && another === undefined && groupsIn(served).size > 1 ? `${name}.${group}` : name;
  });
}
