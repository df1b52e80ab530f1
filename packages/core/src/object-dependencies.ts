import type { IConstruct } from "constructs";

/** `source.addDependency(target)` */
interface Declaration {
  readonly source: IConstruct;
  readonly target: IConstruct;
}

const none: readonly never[] = [];

/** A shorter list of inherited dependencies is always repeated in full. */
const MIN_IMPLIED = 32;

/**
 * Turns dependencies between constructs into dependencies between objects: everything at or below the source depends on
 * everything at or below the target. Constructs that only inherit their dependencies get the same array.
 *
 * @param objects each object with the construct that made it
 */
export function objectDependencies<Item>(
  objects: readonly (readonly [IConstruct, Item])[],
): (construct: IConstruct) => readonly Item[] {
  const declarations = new Map<IConstruct, readonly Declaration[]>();
  const expanded = new Map<readonly Declaration[], readonly Item[]>([[none, none]]);
  let itemsBelow: ReadonlyMap<IConstruct, readonly Item[]> | undefined;

  function declarationsOf(construct: IConstruct | undefined): readonly Declaration[] {
    if (construct === undefined) return none;
    let found = declarations.get(construct);
    if (found === undefined) {
      found = withOwn(construct, inheritedBy(construct, declarationsOf(construct.node.scope)));
      declarations.set(construct, found);
    }
    return found;
  }

  function withOwn(source: IConstruct, inherited: readonly Declaration[]): readonly Declaration[] {
    const own = source.node.dependencies
      .filter((target) => target !== source && !inherited.some((each) => isWithin(target, each.target)))
      .map((target) => ({ source, target }));
    if (own.length === 0) return inherited;
    // A target that has the same long list passes it on, so each object of a large chart does not need its own copy.
    const isImplied =
      expand(inherited).length >= MIN_IMPLIED &&
      own.some(
        ({ target }) =>
          !isWithin(source, target) &&
          !isWithin(target, source) &&
          itemsBelow?.has(target) &&
          inherited.every((each) => isWithin(target, each.source) && !isWithin(each.target, each.source)),
      );
    return isImplied ? own : [...inherited, ...own];
  }

  function expand(some: readonly Declaration[]): readonly Item[] {
    let items = expanded.get(some);
    if (items === undefined) {
      itemsBelow ??= groupByScope(objects);
      items = [...new Set(some.flatMap(({ target }) => itemsBelow?.get(target) ?? none))];
      expanded.set(some, items);
    }
    return items;
  }

  return (construct) => expand(declarationsOf(construct));
}

/** If a construct depends on some of its own parts, those parts do not wait for themselves or for each other. */
function inheritedBy(construct: IConstruct, ofScope: readonly Declaration[]): readonly Declaration[] {
  const sources = ofScope.filter(({ target }) => target === construct).map(({ source }) => source);
  if (sources.length === 0) return ofScope;
  return ofScope.filter(({ source, target }) => !sources.includes(source) || !isWithin(target, source));
}

function isWithin(construct: IConstruct, scope: IConstruct): boolean {
  for (let at: IConstruct | undefined = construct; at !== undefined; at = at.node.scope) if (at === scope) return true;
  return false;
}

function groupByScope<Item>(objects: readonly (readonly [IConstruct, Item])[]): Map<IConstruct, Item[]> {
  const groups = new Map<IConstruct, Item[]>();
  for (const [construct, item] of objects) {
    for (const scope of construct.node.scopes) {
      const group = groups.get(scope);
      if (group === undefined) groups.set(scope, [item]);
      else group.push(item);
    }
  }
  return groups;
}
