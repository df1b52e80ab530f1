/** The same limit as in our readers, so that whatever is written can be read again. */
const MAX_DEPTH = 512;

/** @throws {RangeError} for a list or map inside too many others, long before the stack would overflow. */
export function checkDepth(enclosing: number): void {
  if (enclosing >= MAX_DEPTH) throw new RangeError(`it nests deeper than ${MAX_DEPTH} levels. Make it flatter.`);
}

/** Returns the path of a circular reference in `value`, such as `spec.a[0]`, or `undefined` if there is none. */
export function findSelfReference(value: unknown): string | undefined {
  const around = new Set<unknown>();
  /** Each entry holds a container and its unvisited members. */
  const stack: { readonly value: object; readonly path: string; readonly rest: [string, unknown][] }[] = [];
  const enter = (inner: unknown, path: string): boolean => {
    if (typeof inner !== "object" || inner === null) return false;
    if (around.has(inner)) return true;
    around.add(inner);
    stack.push({ value: inner, path, rest: Object.entries(inner) });
    return false;
  };
  enter(value, "");
  for (let top = stack.at(-1); top !== undefined; top = stack.at(-1)) {
    const next = top.rest.shift();
    if (next === undefined) {
      around.delete(top.value);
      stack.pop();
      continue;
    }
    const [name, member] = next;
    const step = Array.isArray(top.value) ? `[${name}]` : top.path === "" ? name : `.${name}`;
    if (enter(member, `${top.path}${step}`)) return `${top.path}${step}`;
  }
  return undefined;
}
