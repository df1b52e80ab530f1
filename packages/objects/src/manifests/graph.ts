import { SlipwayError } from "../meta/errors.ts";

/** `before` goes before `after`, since `after` uses it. */
export interface Edge<Node> {
  readonly before: Node;
  readonly after: Node;
  /** Why `after` depends on `before`: a field path or a description. */
  readonly reason?: string | undefined;
}

/** The nodes have a circular dependency and cannot be ordered. */
export class DependencyCycleError<Node> extends SlipwayError {
  override readonly name: string = "DependencyCycleError";
  /** Each node needs the next; the last is the first again. */
  readonly path: readonly Node[];

  constructor(path: readonly Node[], nameOf: (node: Node) => string) {
    super(`dependency cycle: ${path.map(nameOf).join(" → ")}. Remove one of the dependencies.`, {
      code: "DEPENDENCY_CYCLE",
    });
    this.path = path;
  }
}

export interface OrderOptions<Node> {
  /** Names a node in errors. @default String */
  readonly nameOf?: ((node: Node) => string) | undefined;
}

/**
 * Sorts nodes topologically, depth first and in input order, so that only dependencies move forward. Dependencies
 * missing from `nodes` are added. Each node appears once.
 *
 * @throws {DependencyCycleError} with the cycle's path, including for a self-dependency.
 */
export function orderByNeed<Node>(
  nodes: Iterable<Node>,
  needsOf: (node: Node) => Iterable<Node>,
  options: OrderOptions<Node> = {},
): Node[] {
  const ordered = new Set<Node>();
  /** An explicit stack of nodes and their unvisited dependencies, because chains may be too long for recursion. */
  const stack: { readonly node: Node; readonly needs: Iterator<Node> }[] = [];
  const open = new Set<Node>();
  const enter = (node: Node): void => {
    if (ordered.has(node)) return;
    if (open.has(node)) {
      const path = stack.map((entry) => entry.node);
      throw new DependencyCycleError([...path.slice(path.indexOf(node)), node], options.nameOf ?? String);
    }
    open.add(node);
    stack.push({ node, needs: needsOf(node)[Symbol.iterator]() });
  };
  for (const node of nodes) {
    enter(node);
    for (let top = stack.at(-1); top !== undefined; top = stack.at(-1)) {
      const next = top.needs.next();
      if (next.done !== true) {
        enter(next.value);
        continue;
      }
      stack.pop();
      open.delete(top.node);
      ordered.add(top.node);
    }
  }
  return [...ordered];
}

/** Like {@link orderByNeed}, with dependencies given as edges. Edges to nodes outside `nodes` are ignored. */
export function orderByEdges<Node>(
  nodes: readonly Node[],
  edges: Iterable<Edge<Node>>,
  options: OrderOptions<Node> = {},
): Node[] {
  const needs = new Map<Node, Node[]>(nodes.map((node) => [node, []]));
  for (const { before, after } of edges) {
    if (needs.has(before)) needs.get(after)?.push(before);
  }
  return orderByNeed(nodes, (node) => needs.get(node) ?? [], options);
}
