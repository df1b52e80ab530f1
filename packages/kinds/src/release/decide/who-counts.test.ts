/** Asks the scheduler what becomes of each sort of instance, and compares the answers with the manual's table. */

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { decide, definitionOf } from "../../../../../tests/support/one-kind.ts";
import type { RolloutStatus } from "../../definition/definition-status.ts";
import type { RevisionChange } from "../../record/revision-change.ts";
import type { RolloutInstance } from "../stored/instance.ts";
import { lacksProof } from "./stages.ts";

interface Sort {
  /** How it differs from a ready instance on the stable revision. It is absent if the instance has already moved. */
  readonly before?: Partial<RolloutInstance>;
  /** What its status says once it runs the new revision. */
  readonly state: RevisionChange["state"];
  readonly lasting?: Partial<RolloutInstance>;
  readonly status?: Partial<RolloutStatus>;
}

const key = "a/x";
const down = { isReady: false, stall: "ApplyFailed: no", downSinceMs: -3_600_000 };

const sorts: Readonly<Record<string, readonly Sort[]>> = {
  "Was broken by a bad revision": [
    { before: { ...down, revision: "bad", change: { state: "Changed" } }, state: "Recovering" },
  ],
  "Was ready, and the revision changes its children": [{ before: {}, state: "Changed" }],
  "Was ready, and keeps the same children": [{ before: {}, state: "Unchanged" }],
  "Was down for a reason of its own": [{ before: down, state: "WasNotReady" }],
  "Was ready with the revision, and then edited": [{ state: "Edited" }],
  // `resume` ends the wave, so an excused instance is in none.
  "Was resumed although it is down": [{ state: "Changed", status: { excused: [key], wave: [] } }],
  "Is paused, held or skipped": [
    { before: {}, state: "Changed", lasting: { isActive: false } },
    { before: {}, state: "Changed", lasting: { namespace: "held" } },
    { before: {}, state: "Changed", status: { skipped: [key], wave: [] } },
  ],
};

function instance(name: string, traits: Partial<RolloutInstance> = {}): RolloutInstance {
  return { key: name, namespace: "a", revision: "old", isActive: true, isReady: true, ...traits };
}

function given(instances: readonly RolloutInstance[], status: Partial<RolloutStatus> = {}) {
  return {
    definition: definitionOf({ settings: { hold: ["held"], maxWave: 1 }, rollout: { isChecked: true, ...status } }),
    instances,
  };
}

function moved({ state, lasting }: Sort, traits: Partial<RolloutInstance> = {}): RolloutInstance {
  return instance(key, { revision: "new", change: { state, stable: "old" }, ...lasting, ...traits });
}

/** The waves of one instance of each sort. Their names sort the other way round, so that these decide nothing. */
function wavesOfAll(): readonly { readonly sort: Sort; readonly isWatched: boolean }[] {
  const all = Object.values(sorts).flat().reverse();
  const keysOf = (isSuch: (sort: Sort) => unknown) => all.flatMap((sort, index) => (isSuch(sort) ? `${index}` : []));
  const [skipped, unaffected] = [
    keysOf(({ status }) => status?.skipped),
    new Set(keysOf(({ state }) => state === "Unchanged")),
  ];
  let left = all.flatMap((sort, index) =>
    sort.before ? instance(`${index}`, { ...sort.before, ...sort.lasting }) : [],
  );
  for (const waves = []; ; ) {
    const { wave: [next] = [], isWatched = false } = decide({ ...given(left, { skipped }), unaffected }).status;
    if (next === undefined) return waves;
    waves.push({ sort: all[Number(next)] as Sort, isWatched });
    left = left.filter((each) => each.key !== next);
  }
}

/** Whether the instance's stall stops the rollout, with and without another instance that has proved the revision. */
function stops(sort: Sort, status: Partial<RolloutStatus>): string {
  const proof = instance("a/proof", { revision: "new", change: { state: "Changed" } });
  const [unproved, proved] = [[], [proof]].map((others) => {
    const instances = [moved(sort, down), ...others, instance("a/next")];
    return decide(given(instances, { ...status, ...sort.status })).status.stopped !== undefined;
  });
  return unproved === proved ? (proved ? "yes" : "no") : unproved ? "until another passes" : "once another passes";
}

function cellsOf(sort: Sort): readonly string[] {
  const waves = wavesOfAll();
  const position = waves.findIndex((each) => each.sort === sort);
  const isWatched = waves[position]?.isWatched ?? true;
  const { kind, scheduled } = decide(given([moved(sort)], sort.status));
  return [
    sort.before ? (["first", "second", "third", "last"][position] ?? "never") : "already",
    stops(sort, { waves: 1, wave: [key], isWatched }),
    stops(sort, { waves: 2, wave: [], isWatched: true }),
    lacksProof(kind, scheduled.standings) ? "no" : "yes",
  ];
}

test("the manual's table says who counts in a release as the model does", () => {
  const page = readFileSync(new URL("../../../../../docs/reference/releases.md", import.meta.url), "utf8");
  const section = page.split(/^#+ /m).find((each) => each.startsWith("Who counts in a release")) ?? "";
  const [head, , ...rows] = [...section.replaceAll(/\[(.*?)\]\(.*?\)/g, "$1").matchAll(/^\| (.*) \|$/gm)].map(
    ([, row = ""]) => row.split(" | "),
  );
  expect(head).toEqual(["The instance", "Moves", "Can stop its wave", "Can stop later waves", "Can pass"]);
  expect(rows.map(([title]) => title)).toEqual(Object.keys(sorts));
  for (const [title = "", ...cells] of rows)
    for (const sort of sorts[title] ?? []) expect(cellsOf(sort), title).toEqual(cells);
});
