import { useMemo, useState } from "preact/hooks";
import { idOf, type Kind, keyOf, type Scope } from "../catalog/kind.ts";
import { KindIcon } from "../catalog/kind-icon.tsx";
import { Chip, Empty, Failure, Heading, Pending, Search, type State, stateNames } from "../shell/parts.tsx";
import { linkTo } from "../shell/route.ts";
import { Failures } from "./failures.tsx";
import { InstanceTable } from "./instance-table.tsx";
import { treesOf } from "./instance-trees.ts";
import { LeftVolumes } from "./left-volumes.tsx";
import { useInstances } from "./use-instances.ts";

const states: readonly State[] = ["failed", "waiting", "terminating", "ready"];

/** The instances of one kind, or of all that the user may list. A tree counts once, with the state of its root. */
export function ListPage({ namespace, kinds, can, kind }: Scope & { kind: Kind | undefined }) {
  const listed = (kind ? [kind] : kinds).filter((each) => can("list", each));
  const { rows, error } = useInstances(listed.map(keyOf), namespace);
  const [search, setSearch] = useState("");
  const [state, setState] = useState<State>();
  const word = search.trim().toLowerCase();
  const wanted = new Set(listed.filter((each) => `${each.title} ${each.kind}`.toLowerCase().includes(word)).map(keyOf));
  const trees = useMemo(() => treesOf(rows ?? []), [rows]);
  const matching = trees
    .filter(([root]) => !state || root.state === state)
    .filter((tree) => tree.some((row) => wanted.has(row.kind) || row.name.includes(word)))
    .flat();
  const order = kind
    ? can("create", kind) && (
        <a class="button primary" href={linkTo(namespace, "order", idOf(kind))}>
          Order {kind.title}
        </a>
      )
    : kinds.some((each) => can("create", each)) && (
        <a class="button primary" href={linkTo(namespace, "catalog")}>
          Order from the catalog
        </a>
      );
  return (
    <>
      <Heading
        title={kind?.title ?? "Instances"}
        trail={kind ? [["Instances", linkTo(namespace, "instances")]] : []}
        icon={kind && <KindIcon kind={kind} />}
        summary={kind ? kind.description : `What runs in ${namespace}.`}
      >
        {rows?.length !== 0 && order}
      </Heading>
      {rows === undefined ? (
        <Pending error={error} />
      ) : (
        <>
          <Failure error={error} />
          {kind && (
            <Failures
              kind={kind}
              rows={rows.filter((row) => row.state === "failed")}
              namespace={namespace}
              showsCommands={false}
            />
          )}
          {rows.length > 0 && (
            <div class="toolbar">
              <Search label="Filter by name or kind" value={search} onInput={setSearch} />
              <Chip isOn={state === undefined} onClick={() => setState(undefined)}>
                All <b>{trees.length}</b>
              </Chip>
              {states.map((each) => {
                const count = trees.filter(([root]) => root.state === each).length;
                return (
                  (count > 0 || state === each) && (
                    <Chip key={each} isOn={state === each} onClick={() => setState(each)}>
                      {stateNames[each]} <b>{count}</b>
                    </Chip>
                  )
                );
              })}
            </div>
          )}
          {matching.length > 0 ? (
            <InstanceTable rows={matching} kinds={listed} namespace={namespace} />
          ) : rows.length > 0 ? (
            <Empty title="Nothing matches" />
          ) : listed.length === 0 && kinds.length > 0 ? (
            <Empty title={`You may not list these in ${namespace}`}>
              <p>Choose another namespace above, or ask the platform team for access.</p>
            </Empty>
          ) : (
            <Empty title="No instances yet">
              <p>What is ordered in {namespace} appears here at once.</p>
              {order}
            </Empty>
          )}
          {can("list", { group: "", plural: "persistentvolumeclaims" }) && <LeftVolumes namespace={namespace} />}
        </>
      )}
    </>
  );
}
