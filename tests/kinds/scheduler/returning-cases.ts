/** Written histories with `returnOnFailure`. */
import type { History, Step } from "./history.ts";
import type { Code } from "./kinds.ts";

const shops = (steps: Step[], more: Partial<History> = {}): History => ({
  kinds: ["Store", "Front", "Shop"],
  trees: [
    { tree: "lab/a", kind: "Shop" },
    { tree: "bank/b", kind: "Shop", hasOption: true },
  ],
  verified: ["Shop"],
  returns: true,
  steps,
  ...more,
});
const store = (code: Code): Step => ({ do: "commit", codes: { Store: code } });
const rest: Step = { do: "rest" };
const resume: Step = { do: "resume", kind: "Store", release: true };
const approve: Step = { do: "approve", kind: "Store", release: true };
const runs = (a: string, b: string): Step[] => [rest, { do: "expect", versions: { "lab/a": a, "bank/b": b } }];
const old = "0 0 0";
const bad = { version: 1, defect: "fails" } as const;

export const returningCases: readonly [string, History][] = [
  [
    "a return that does not help lets nobody else meet the release",
    shops([store(bad), ...runs(old, old), resume, rest, resume, ...runs(old, "1 0 0")], { returns: "in vain" }),
  ],
  ["a tree that has migrated stays", shops([store({ ...bad, migrates: true }), ...runs(old, "1 0 0")])],
  [
    "a fix that fails leaves its tree where it is",
    shops([store({ ...bad, migrates: true }), rest, store({ ...bad, version: 2 }), ...runs(old, "2 0 0")]),
  ],
  [
    "a tree of the last stage goes first with the fix, and waits for its approval",
    shops(
      [
        store({ ...bad, needsOption: true }),
        rest,
        approve,
        ...runs("1 0 0", old),
        store({ version: 2 }),
        ...runs("1 0 0", old),
        approve,
        ...runs("2 0 0", "2 0 0"),
      ],
      { staged: ["Shop"] },
    ),
  ],
  [
    "a tree that has returned keeps its window, and the others wait until it is skipped",
    shops([
      store(bad),
      rest,
      { do: "window", namespace: "bank", opensInMinutes: 4_000 },
      store({ version: 2 }),
      ...runs(old, old),
      { ...resume, skip: ["bank/b"] },
      ...runs("2 0 0", old),
    ]),
  ],
  [
    "the others wait for a tree that is paused after its return",
    shops([
      store(bad),
      rest,
      { do: "pauseTree", tree: "bank/b" },
      resume,
      rest,
      { do: "expect", versions: { "lab/a": old } },
    ]),
  ],
  [
    "another release does not take a broken tree as its fix, which would close the way back",
    shops([
      store({ version: 1, flaw: "crashes" }),
      { do: "wait", seconds: 10 },
      { do: "commit", codes: { Front: { version: 2 } } },
      ...runs("0 2 0", "0 2 0"),
    ]),
  ],
  [
    "a release waits for the only tree of a kind, which stable code has damaged, until that is repaired",
    shops(
      [{ do: "trouble", tree: "free/b", job: "has no result" }, store({ version: 1, verifier: 0, defect: "leaks" })],
      {
        kinds: ["Store", "Blog"],
        trees: [
          { tree: "lab/a", kind: "Blog" },
          { tree: "free/b", kind: "Store" },
        ],
        verified: ["Store"],
        returns: "in vain",
      },
    ),
  ],
  [
    "a resume during the return waits for its end",
    shops([store({ version: 1, flaw: "crashes" }), { do: "awaitStop" }, resume, ...runs(old, old)]),
  ],
];

export const returningSweeps: readonly [string, History[]][] = [
  [
    "a leader may die at any write of a return",
    Array.from({ length: 9 }, (_, afterWrites) =>
      shops([
        { do: "commit", codes: { Store: { version: 1 }, Front: { version: 1, flaw: "crashes" } } },
        { do: "wait", seconds: 40 },
        { do: "newLeader", afterWrites, downSeconds: 15 },
        ...runs(old, old),
      ]),
    ),
  ],
];
