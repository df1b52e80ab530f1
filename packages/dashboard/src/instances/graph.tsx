import { useEffect, useState } from "preact/hooks";
import { findKind, type Kind } from "../catalog/kind.ts";
import { Badge } from "../shell/parts.tsx";
import { flatten, identityOf, type Tree } from "./description.ts";

/** More children than this are folded, the ready ones first. */
const unfolded = 8;

/** Apart from its `then`, which Vite would move to where it misses a stylesheet that fails to load. */
const loadPanel = () => import("../details/details-panel.tsx");

interface GraphProps {
  tree: Tree;
  kinds: readonly Kind[];
  /** The message that the page leads with, which no node repeats. */
  said: string | undefined;
  /** The node whose panel is open. */
  opened: Tree | undefined;
  onOpen(node: Tree | undefined): void;
}

/** Nested lists, which CSS draws as a graph. The panel that a node opens is loaded when it is first needed. */
export function Graph({ tree, kinds, said, opened, onOpen }: GraphProps) {
  const [panel, setPanel] = useState<typeof import("../details/details-panel.tsx") | Error>();
  useEffect(() => void (opened && loadPanel().then(setPanel, setPanel)), [opened]);
  const nodes = flatten(tree);
  // The panel of an object that has left the graph stays open, with the last lines of its log.
  const node = opened && (nodes.find((each) => identityOf(each) === identityOf(opened)) ?? opened);
  return (
    <>
      <ul class="graph" aria-label="The instance and its children">
        <Branch node={tree} said={said} onOpen={onOpen} />
      </ul>
      {panel instanceof Error ? (
        <p class="notice error" role="alert">
          The details could not be loaded. Reload the page.
        </p>
      ) : (
        node &&
        panel && (
          <panel.DetailsPanel
            key={identityOf(node)}
            node={node}
            kind={node === tree ? undefined : findKind(kinds, node)}
            onClose={() => onOpen(undefined)}
          />
        )
      )}
    </>
  );
}

function Branch({ node, said, onOpen }: { node: Tree } & Pick<GraphProps, "said" | "onOpen">) {
  const [isOpen, setOpen] = useState(false);
  const { children, state, message, name } = node;
  const shown =
    isOpen || children.length <= unfolded
      ? children
      : children.toSorted((a, b) => Number(a.state === "ready") - Number(b.state === "ready")).slice(0, unfolded);
  return (
    <li>
      <div class={`node ${state}${node.isKept ? " kept" : ""}`} title={message}>
        <span class="node-kind">{node.kind}</span>
        <Badge state={state} />
        <button
          type="button"
          class="node-name"
          aria-label={`${node.kind} ${name}`}
          aria-haspopup="dialog"
          onClick={() => onOpen(node)}
        >
          {name}
        </button>
        {node.isKept && <span class="node-kept">Survives deletion</span>}
        {state !== "ready" &&
          state !== "unknown" &&
          message !== said &&
          children.every((child) => child.state === "ready" || child.state === "unknown") && (
            <span class="node-message">{message}</span>
          )}
      </div>
      {children.length > 0 && (
        <ul>
          {shown.map((child) => (
            <Branch key={identityOf(child)} node={child} said={said} onOpen={onOpen} />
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
