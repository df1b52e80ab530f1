/** Histories with verifications that are written out. */
import type { History, Order, Step, Trouble } from "./history.ts";
import type { Rule } from "./judge/rule.ts";
import type { Code, Codes, KindName } from "./kinds.ts";

const commit = (codes: Codes): Step => ({ do: "commit", codes });
const code = (version: number, traits: Partial<Code> = {}): Code => ({ version, verifier: 0, ...traits });
const app = (version: number, traits?: Partial<Code>) => commit({ App: code(version, traits) });
const wait = (seconds: number): Step => ({ do: "wait", seconds });
const trouble = (index: number, job?: Trouble): Step => ({ do: "trouble", tree: keyOf(index), ...(job && { job }) });
const keyOf = (index: number) => `${index === 0 ? "lab" : "free"}/t${index}`;

/** What each tree runs at rest. Without stages, the trees take their turns in the order 1, 2, and so on, and 0 is last. */
const rests = (...versions: (number | string)[]): Step[] => [
  { do: "rest" },
  { do: "expect", versions: Object.fromEntries(versions.map((each, index) => [keyOf(index), `${each}`])) },
];

function orders(kind: KindName, length: number, withOption: readonly number[] = []): Order[] {
  return Array.from({ length }, (_, index) => ({ tree: keyOf(index), kind, hasOption: withOption.includes(index) }));
}

const apps = { kinds: ["App"], verified: ["App"], trees: orders("App", 3) } as const;
const watched = { ...apps, staged: ["App"], waitSeconds: 90 } as const;
const shops = { kinds: ["Store", "Front", "Shop"], verified: ["Shop"], trees: orders("Shop", 3) } as const;
const [fails, hangs, leaks] = [{ defect: "fails" }, { defect: "hangs" }, { defect: "leaks" }] as const;

export const verifiedCases = Object.entries<History>({
  "a failure reaches one tree, and so does a fix that hangs": {
    ...apps,
    steps: [app(1, fails), ...rests(0, 1, 0), app(2, hangs), ...rests(0, 2, 0), app(3), ...rests(3, 3, 3)],
  },
  "the end of a wait finds a leak": { ...watched, steps: [app(1, leaks), ...rests(1, 0, 0)] },
  "a wait does not end while a quota refuses the run": {
    ...watched,
    steps: [app(1), wait(30), trouble(0, "has no result"), ...rests(1, 0, 0), trouble(0), ...rests(1, 1, 1)],
  },
  "a stage goes on without a tree whose run has no result, once another has passed at the end of the wait": {
    ...watched,
    trees: [...orders("App", 2), { tree: "lab/u", kind: "App" }],
    steps: [app(1), wait(30), { do: "trouble", tree: "lab/u", job: "has no result" }, app(2), ...rests(2, 2)],
  },
  "a deleted Job proves nothing": {
    ...apps,
    steps: [app(1, fails), wait(6), { do: "deleteJobs" }, ...rests(0, 1, 0)],
  },
  "a tree that has failed before goes last, and stops nothing": {
    ...apps,
    steps: [trouble(1, "hangs"), app(1, fails), ...rests(0, 0, 1), app(2), ...rests(2, 2, 2)],
  },
  "a new verifier that is broken releases nothing until a resume": {
    ...apps,
    verified: [],
    steps: [app(1, { verifier: "broken" }), ...rests(0, 1, 0), { do: "resume", kind: "App" }, ...rests(1, 1, 1)],
  },
  "a second broken verifier reaches no second tree": {
    ...apps,
    verified: [],
    steps: [app(1, { verifier: "broken" }), ...rests(0, 1, 0), app(2, { verifier: "broken" }), ...rests(0, 2, 0)],
  },
  "the passes of a release that one tree still lacks do not count for the next": {
    ...shops,
    steps: [
      trouble(0, "has no result"),
      commit({ Front: { version: 1, ...leaks }, Shop: code(1) }),
      ...rests("0 0 0", "0 1 1", "0 1 1"),
      { do: "window", namespace: "lab", opensInMinutes: 4_000 },
      trouble(0, "fails"),
      commit({ Shop: code(2, fails) }),
      { do: "rest" },
      { do: "expect", versions: { [keyOf(2)]: "0 1 1" } },
    ],
  },
  "a change of the verification alone is tried in one tree": {
    ...apps,
    steps: [app(1, { image: 0, verifier: "broken" }), ...rests(0, 1, 0)],
  },
  "a verification that changes during a wait is tried": {
    ...watched,
    steps: [app(1), wait(30), app(2, { image: 1, verifier: "broken" }), ...rests(2, 0, 0)],
  },
  "one tree tries a change that only some get": {
    ...apps,
    trees: orders("App", 4, [0, 2, 3]),
    steps: [app(1, { ...fails, needsOption: true }), ...rests(0, 1, 1, 0)],
  },
  "a change is tried anew when one revision of a release is replaced": {
    ...shops,
    trees: orders("Shop", 4, [0, 2, 3]),
    steps: [
      commit({ Store: { version: 1, option: 1 }, Shop: code(1) }),
      wait(22),
      commit({ Store: { version: 2, ...fails, needsOption: true } }),
    ],
  },
  "a fix that comes before the result goes to the same tree": {
    ...apps,
    steps: [app(1, hangs), wait(20), app(2, fails), ...rests(0, 2, 0)],
  },
  "an early fix that adds a verification has to pass those that passed before the bad release": {
    ...shops,
    steps: [
      commit({ Shop: code(1, hangs) }),
      wait(20),
      commit({ Shop: code(2, fails), Store: code(2) }),
      ...rests("0 0 0", "2 0 2", "0 0 0"),
    ],
  },
  "the release of a sibling does not hide a leak": {
    ...shops,
    staged: ["Shop"],
    waitSeconds: 90,
    steps: [commit({ Store: { version: 1, ...leaks } }), wait(40), commit({ Front: { version: 1 } })],
  },
  "a tree that grows during a stop runs nothing before minReadySeconds": {
    ...shops,
    verified: ["Store"],
    minReadySeconds: 5,
    trees: [
      { tree: "lab/a", kind: "Shop", lacksStore: true },
      { tree: "free/b", kind: "Shop" },
    ],
    staged: ["Shop"],
    steps: [commit({ Store: code(1, fails), Shop: { version: 1 } }), { do: "rest" }, { do: "addStore", tree: "lab/a" }],
  },
  "a fix that comes during a wait has to mend the leak": {
    ...watched,
    steps: [app(1, leaks), wait(40), app(2, { image: 1, ...leaks }), ...rests(2, 0, 0)],
  },
  "a verification that has never passed stops a fix after its first tree": {
    ...apps,
    steps: [...[0, 1, 2].map((index) => trouble(index, "fails")), app(1, { flaw: "crashes" }), { do: "rest" }, app(2)],
  },
  "a run without a result keeps its pace during a stop": {
    ...apps,
    trees: orders("App", 3, [0]),
    steps: [app(1, { ...hangs, needsOption: true }), wait(12), trouble(2, "has no result"), ...rests(1, 1, 1)],
  },
  "an early fix of one kind goes to the tree that has the rest of the release": {
    ...shops,
    steps: [
      commit({ Store: { version: 1 }, Shop: code(1, hangs) }),
      wait(20),
      commit({ Shop: code(2, fails) }),
      ...rests("0 0 0", "1 0 2", "0 0 0"),
    ],
  },
  "a change that one tree has yet to pass reaches no second tree in its next turn": {
    kinds: ["Store", "Front", "Blog", "Shop"],
    verified: ["Front", "Blog"],
    minReadySeconds: 5,
    trees: [
      { tree: "free/a", kind: "Shop" },
      { tree: "free/b", kind: "Blog", lacksStore: true },
      { tree: "free/c", kind: "Blog" },
    ],
    steps: [
      commit({ Blog: code(1), Shop: { version: 1 }, Store: { version: 1 } }),
      wait(39),
      commit({ Store: { version: 2 } }),
    ],
  },
  "a tree that has just returned to the stable revision is verified before its next move": {
    ...apps,
    minReadySeconds: 5,
    steps: [app(1, { flaw: "crashes" }), { do: "rest" }, app(0), wait(8), app(2), ...rests(2, 2, 2)],
  },
  "a pause keeps a fix from the working trees while a verification has passed nowhere": {
    ...apps,
    steps: [
      ...[0, 1, 2].map((index) => trouble(index, "fails")),
      app(1, { flaw: "crashes" }),
      { do: "rest" },
      { do: "pause", kind: "App" },
      app(2),
      ...rests(0, 2, 0),
    ],
  },
});

/** By their titles in docs/known-faults.md. Each history breaks a rule, and becomes a case once its fault is mended. */
export const knownReleaseFaults: Record<string, { breaks: Rule; history: History }> = {
  "A quick second commit lets another instance overtake the first": {
    breaks: "one tree tries each change",
    history: {
      kinds: ["Store", "Front", "Shop"],
      trees: [
        { tree: "free/a", kind: "Shop", hasOption: true },
        { tree: "lab/b", kind: "Shop", lacksStore: true },
      ],
      staged: ["Store"],
      isUnannotated: true,
      steps: [
        { do: "commit", codes: { Shop: { version: 1, protocol: 51 }, Front: { version: 1 } } },
        { do: "rest" },
        { do: "commit", codes: { Store: { version: 2, protocol: 51, verifier: 0 } } },
        { do: "wait", seconds: 6 },
        { do: "commit", codes: { Front: { version: 3 } } },
      ],
      verified: ["Store", "Shop"],
    },
  },
  "Two releases that need each other both stop": {
    breaks: "a published fix arrives",
    history: {
      kinds: ["Store", "Front", "Shop"],
      trees: [
        { tree: "bank/a", kind: "Shop" },
        { tree: "free/b", kind: "Shop" },
      ],
      staged: ["Store"],
      steps: [
        commit({ Front: { version: 1 }, Shop: { version: 1, protocol: 51 } }),
        wait(1),
        commit({ Store: { version: 2, protocol: 51 } }),
      ],
    },
  },
};
