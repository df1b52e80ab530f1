/** Arranges the rows of a list so that each nested instance stands below its parent. */

interface Owned {
  readonly uid?: string | undefined;
  /** The uid of its controller. */
  readonly ownerUid?: string | undefined;
}

/** A root, and then all that it nests. Each row has the number of its ancestors. */
export type Tree<Row> = readonly [Placed<Row>, ...Placed<Row>[]];
export type Placed<Row> = Row & { readonly depth: number };

/** Keeps the order among roots and among siblings. A row whose parent is not listed is a root. */
export function treesOf<Row extends Owned>(rows: readonly Row[]): readonly Tree<Row>[] {
  const below = new Map<string | undefined, Row[]>(rows.flatMap(({ uid }) => (uid ? [[uid, []]] : [])));
  for (const row of rows) below.get(row.ownerUid)?.push(row);
  const placed = new Set<Row>();
  function place(row: Row, depth: number): Tree<Row> {
    placed.add(row);
    const nested = below.get(row.uid)?.flatMap((each) => (placed.has(each) ? [] : place(each, depth + 1))) ?? [];
    return [{ ...row, depth }, ...nested];
  }
  // Anybody can write owner references, so the second round lists the rows that own each other.
  const roots = [...rows.filter(({ ownerUid }) => !below.has(ownerUid)), ...rows];
  return roots.flatMap((row) => (placed.has(row) ? [] : [place(row, 0)]));
}
