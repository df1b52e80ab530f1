import { useState } from "preact/hooks";
import { idOf, type Kind } from "../catalog/kind.ts";
import { Badge } from "../shell/parts.tsx";
import { linkTo } from "../shell/route.ts";
import type { Tree } from "./description.ts";

/** More children than this are folded, the ready ones first. */
const unfolded = 8;

/** Nested lists, which CSS draws as a graph. */
export function Graph({ tree, kinds }: { tree: Tree; kinds: readonly Kind[] }) {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reachable by keyboard
    <ul class="graph" tabIndex={0} aria-label="The instance and its children">
      <Branch node={tree} kinds={kinds} isRoot />
    </ul>
  );
}

function Branch({ node, kinds, isRoot = false }: { node: Tree; kinds: readonly Kind[]; isRoot?: boolean }) {
  const [isOpen, setOpen] = useState(false);
  const { children, state, message, name } = node;
  const kind = isRoot ? undefined : kinds.find((each) => each.group === node.group && each.kind === node.kind);
  const shown =
    isOpen || children.length <= unfolded
      ? children
      : children.toSorted((a, b) => Number(a.state === "ready") - Number(b.state === "ready")).slice(0, unfolded);
  return (
    <li>
      <div class={`node ${state}`} title={message}>
        <span class="node-kind">{node.kind}</span>
        <Badge state={state} />
        {kind && node.namespace ? (
          <a class="node-name" href={linkTo(node.namespace, "instances", idOf(kind), name)}>
            {name}
          </a>
        ) : (
          <span class="node-name">{name}</span>
        )}
        {state !== "ready" && state !== "unknown" && children.every((child) => child.state === "ready") && (
          <span class="node-message">{message}</span>
        )}
      </div>
      {children.length > 0 && (
        <ul>
          {shown.map((child) => (
            <Branch key={`${child.kind}/${child.namespace}/${child.name}`} node={child} kinds={kinds} />
          ))}
          {shown.length < children.length && (
            <li>
              <button type="button" class="button small" onClick={() => setOpen(true)}>
                Show {children.length - shown.length} more
              </button>
            </li>
          )}
        </ul>
      )}
    </li>
  );
}
