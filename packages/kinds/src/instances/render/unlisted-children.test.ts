import { expect, test } from "vitest";
import { compiled, object, recordOf } from "../../../../../tests/support/fake-pass.ts";
import { digestOfNonListInput, findUnlistedChildren } from "./unlisted-children.ts";

const [kept, dropped] = [object("ConfigMap/kept"), object("ConfigMap/dropped")];
const list = { question: { sort: "list" }, digest: "a" };
const readsWith = (digest: string) => [list, { question: { sort: "lookup", name: "a" }, digest }];
const revision = { name: "one" };
const otherInput = digestOfNonListInput(
  object("Shop/shop", {}, { generation: 1 }),
  revision as never,
  readsWith("1") as never,
);

interface Given {
  /** The sorts of reads that have changed. A controller that has just started does not know. */
  readonly changed?: readonly string[];
  readonly generation?: number;
  readonly reads?: readonly object[];
  readonly record?: object;
  readonly applied?: object;
}

test.for<[string, Given, boolean]>([
  ["only a list has changed", { changed: ["list"] }, true],
  ["only a lookup has changed", { changed: ["lookup"] }, false],
  [
    "a lookup has dropped it before the list changed",
    { changed: ["list"], record: { prune: "AfterNextChange" } },
    false,
  ],
  [
    "a list has dropped it in an earlier pass",
    { changed: [], applied: { unlisted: new Set([dropped.metadata.uid]) } },
    true,
  ],
  ["nothing else has changed during a restart", {}, true],
  ["a lookup has changed during a restart", { reads: readsWith("2") }, false],
  ["the spec has changed during a restart", { generation: 2 }, false],
  [
    "an observed child may have changed during a restart",
    { reads: [...readsWith("1"), { question: { sort: "observed" } }] },
    false,
  ],
])("whether a list alone has dropped a child if %s", async ([, given, isUnlisted]) => {
  const { changed, generation = 1, reads = readsWith("1"), record, applied } = given;
  const children = [recordOf(kept), recordOf(dropped, record)];
  const status = { children, reconciled: { generation: 1, revision: "one", otherInput } };
  const parent = { object: object("Shop/shop", { status }, { generation }) };
  const comparison = { parent, revision, applied, changed: changed && new Set(changed) };
  const resolved = { children: compiled([kept]), reads, fetched: [list], known: { observed: [kept, dropped] } };
  const found = await findUnlistedChildren(comparison as never, resolved as never, {} as never, new Set() as never);
  expect(found).toEqual(isUnlisted ? new Set([dropped.metadata.uid]) : undefined);
});
