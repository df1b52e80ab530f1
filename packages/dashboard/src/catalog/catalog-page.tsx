import { useState } from "preact/hooks";
import { Chip, Empty, Heading, Search } from "../shell/parts.tsx";
import { linkTo } from "../shell/route.ts";
import { idOf, type Kind, type Scope } from "./kind.ts";
import { KindIcon } from "./kind-icon.tsx";

const categoryOf = (kind: Kind): string => kind.category || kind.group;

export function CatalogPage({ namespace, kinds, can }: Scope) {
  const [search, setSearch] = useState("");
  const [chosen, setChosen] = useState<string>();
  const offered = kinds
    .filter((kind) => !kind.isModule && (can("list", kind) || can("create", kind)))
    .sort((a, b) => a.title.localeCompare(b.title));
  // Administration is not what most people come for.
  const isLast = (category: string): number => Number(category === "Administration");
  const categories = [...new Set(offered.map(categoryOf))].sort((a, b) => isLast(a) - isLast(b) || a.localeCompare(b));
  const words = search.toLowerCase().split(/\s+/);
  const matching = offered.filter((kind) => {
    const text = [kind.title, kind.kind, kind.description, categoryOf(kind), ...(kind.tags ?? [])]
      .join(" ")
      .toLowerCase();
    return words.every((word) => text.includes(word)) && (chosen === undefined || chosen === categoryOf(kind));
  });
  const mayOrder = offered.some((kind) => can("create", kind));
  return (
    <>
      <Heading
        title="Catalog"
        summary={
          mayOrder || offered.length === 0
            ? `What you can order in ${namespace}.`
            : `You have read-only access to ${namespace}.`
        }
      />
      {offered.length > 0 && (
        <div class="toolbar">
          <Search label="Search the catalog" value={search} onInput={setSearch} />
          <Chip isOn={chosen === undefined} onClick={() => setChosen(undefined)}>
            All
          </Chip>
          {categories.map((category) => (
            <Chip key={category} isOn={chosen === category} onClick={() => setChosen(category)}>
              {category}
            </Chip>
          ))}
        </div>
      )}
      {kinds.length === 0 ? (
        <Empty title="This cluster offers nothing yet">
          <p>Apply a kind written in TypeScript or an ApplicationDefinition, and it appears here.</p>
          <code>slipway apply web-app.ts</code>
        </Empty>
      ) : offered.length === 0 ? (
        <Empty title={`You have no access to ${namespace}`}>
          <p>Choose another namespace above, or ask the platform team for access.</p>
        </Empty>
      ) : (
        matching.length === 0 && (
          <Empty title="Nothing matches">
            <p>Try fewer words, or another category.</p>
          </Empty>
        )
      )}
      <ul class="offers">
        {categories
          .flatMap((category) => matching.filter((kind) => categoryOf(kind) === category))
          .map((kind) => (
            <li key={idOf(kind)} class="card offer">
              <KindIcon kind={kind} />
              <div>
                <h2>{kind.title}</h2>
                <span class="muted">{categoryOf(kind)}</span>
              </div>
              <p class="muted">{kind.description}</p>
              <div class="offer-actions">
                {can("create", kind) && (
                  <a
                    class="button small"
                    href={linkTo(namespace, "order", idOf(kind))}
                    aria-label={`Order ${kind.title}`}
                  >
                    Order
                  </a>
                )}
                {can("list", kind) && (
                  <a href={linkTo(namespace, "instances", idOf(kind))} aria-label={`Instances of ${kind.title}`}>
                    Instances
                  </a>
                )}
              </div>
            </li>
          ))}
      </ul>
    </>
  );
}
