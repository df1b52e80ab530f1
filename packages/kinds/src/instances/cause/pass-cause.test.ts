import { describe, expect, test } from "vitest";
import { emptyHookRecord } from "../../record/hook-record.ts";
import { formatStoredHooks } from "../../record/stored-hooks.ts";
import {
  digestOfSettings,
  isByCode,
  isByEditOrRevision,
  isByRevision,
  isByTenantAlone,
  passCauseOf,
} from "./pass-cause.ts";

const usual = {
  generation: 2,
  applied: 1 as number | undefined,
  /** The revision that has made the children, the one in the status, and the one that is rendered. */
  from: "stable",
  runs: undefined as string | undefined,
  to: "stable",
  read: "labels",
  changed: [] as string[] | undefined,
  extent: "whole",
  indirect: "",
  ready: "True",
  stall: "",
  change: undefined as object | undefined,
  awaitsUndo: false,
  latest: "stable",
  completed: ["older", "stable"],
  withdrawn: "",
  rollout: undefined as object | undefined,
  spec: { image: "a", replicas: 2 },
  hasScale: false,
};
type Given = Partial<typeof usual>;

function causeWith(given: Given) {
  const it = { ...usual, ...given };
  const definition = {
    metadata: { annotations: { "slipway/withdrawn": it.withdrawn } },
    spec: it.hasScale ? { scale: { specReplicasPath: ".spec.replicas" } } : {},
    status: { revision: it.latest, completedRevisions: it.completed, rollout: it.rollout ?? { revision: it.latest } },
  } as never;
  const metadata = {
    uid: "1",
    name: "a",
    generation: it.generation,
    annotations: { "slipway/indirect-edit": it.indirect },
  };
  const before = { apiVersion: "a/v1", kind: "App", metadata, spec: { image: "a", replicas: 1 } };
  const record = { ...emptyHookRecord, settings: digestOfSettings(before, it.from, definition) };
  const observedGeneration = it.applied;
  const status = {
    revision: it.runs ?? it.from,
    reconciled: { generation: it.applied, revision: it.from, hooks: formatStoredHooks({ serial: 1, record }, before) },
    revisionChange: it.change,
    children: [{ awaitsUndo: it.awaitsUndo }],
    conditions: [
      { type: "Ready", status: it.ready, observedGeneration },
      { type: "Stalled", status: it.stall ? "True" : "False", reason: it.stall, observedGeneration },
    ],
  };
  const rendered = {
    extent: it.extent,
    reads: [{ question: { sort: it.read } }],
    changed: it.changed && new Set(it.changed),
  };
  return passCauseOf({ ...before, spec: it.spec, status } as never, it.to, rendered as never, definition);
}

describe("who changes the instance", () => {
  const predicates = { asked: isByEditOrRevision, revision: isByRevision, alone: isByTenantAlone, code: isByCode };
  const first = { applied: undefined, from: "", changed: undefined };

  test.for<[Given, string, string]>([
    [{}, "tenant", "asked alone"],
    ...["labels", "annotations", "secret", "observed", "lookup", "list"].map((sort): [Given, string, string] => [
      { changed: [sort] },
      "tenant reads",
      "asked",
    ]),
    [{ changed: undefined }, "tenant reads", "asked"],
    [{ changed: undefined, read: "a sort to come" }, "tenant reads", "asked"],
    [{ changed: undefined, read: "secret" }, "tenant", "asked alone"],
    [{ indirect: "2" }, "parent", "asked code"],
    [{ indirect: "3" }, "parent", "asked code"],
    [{ indirect: "4" }, "tenant", "asked alone"],
    [{ indirect: "1" }, "tenant", "asked alone"],
    [{ generation: 1 }, "", ""],
    [{ generation: 1, changed: ["labels"] }, "reads", ""],
    [{ extent: "unfinished" }, "tenant", ""],
    [{ extent: "served" }, "tenant", ""],
    [{ to: "new" }, "tenant revision", "asked revision code"],
    [{ to: "new", generation: 1 }, "revision", "asked revision code"],
    [{ to: "new", generation: 1, extent: "unfinished" }, "revision", "code"],
    [first, "tenant revision reads", ""],
    [{ ...first, read: "secret" }, "tenant revision", "asked revision"],
  ])("%j: by %s, which is %s", ([given, by, answers]) => {
    const cause = causeWith(given);
    expect([...cause.by].join(" ")).toBe(by);
    expect(
      Object.entries(predicates)
        .flatMap(([name, is]) => (is(cause) ? name : []))
        .join(" "),
    ).toBe(answers);
  });
});

describe("the direction", () => {
  const undone = { latest: "bad", withdrawn: "bad" };
  const reverted = { rollout: { revision: "stable", isReturn: true } };

  test.for<[string, Given, string]>([
    ["a new revision", { to: "new", latest: "new" }, "forward"],
    ["a new instance", { from: "" }, "forward"],
    ["an undo", { ...undone, from: "bad" }, "undo"],
    ["the undo of a completed revision", { ...undone, from: "bad", completed: ["stable", "bad"] }, "undo"],
    ["an undo after a partial render", { ...undone, from: "", runs: "bad" }, "undo"],
    ["an undo whose first pass was refused", { ...undone, from: "bad", runs: "stable" }, "undo"],
    ["the undo of a revision that never rendered", { ...undone, runs: "bad" }, "forward"],
    ["a skipped instance, or the check of a reverted commit", { from: "bad", latest: "bad" }, "undo"],
    ["the wave of a reverted commit", { ...reverted, from: "bad" }, "undo"],
    ["an instance that catches up meanwhile", { ...reverted, from: "older" }, "forward"],
    ["a late move from an abandoned revision to its completed fix", { from: "bad" }, "forward"],
    ["older code", { to: "older", latest: "older" }, "rollback"],
    ["the check of older code while a bad revision is out", { from: "bad", to: "older", latest: "bad" }, "rollback"],
    ["a later pass of an undo", { ...undone, awaitsUndo: true }, "undo"],
    ["a later pass of a reverted commit", { ...reverted, awaitsUndo: true }, "undo"],
    ["a later pass of a rollback", { from: "older", to: "older", latest: "older", awaitsUndo: true }, "rollback"],
    ["a later pass of a completed rollback", { awaitsUndo: true }, "rollback"],
    ["an edit after an undo has ended", undone, "forward"],
  ])("of %s", ([, given, direction]) => {
    expect(causeWith(given).direction).toBe(direction);
  });
});

describe("why it was down", () => {
  const down = { ready: "False", generation: 1 };
  const moved = { from: "bad", to: "new", latest: "new" };

  test.for<[string, Given, string | false]>([
    ["a ready instance", { to: "new" }, false],
    ["a fix", { ...down, ...moved, change: { state: "Changed" } }, "broken"],
    ["a later pass of a fix", { ...down, change: { state: "Recovering" } }, "broken"],
    [
      "a revision for one that the bad one found down",
      { ...down, ...moved, change: { state: "WasNotReady" } },
      "already",
    ],
    ["a revision for one that is down", { ...down, to: "new" }, "already"],
    ["a later pass of that", { ...down, change: { state: "WasNotReady" } }, "already"],
    ["a later pass of a revision for a ready one", { ...down, change: { state: "Changed" } }, false],
    ["an edit of a stalled one", { ready: "False", stall: "Waiting" }, "already"],
    ["an edit of one that is coming up", { ready: "False" }, "settling"],
  ])("%s", ([, given, wasDown]) => {
    expect(causeWith(given).wasDown).toBe(wasDown);
  });

  test.for([
    ["ApplyFailed", true],
    ["Waiting", false],
  ] as const)("a stall with %s is a refusal: %s", ([stall, wasRefused]) => {
    expect(causeWith({ ready: "False", stall })).toMatchObject({ wasReady: false, wasRefused });
  });
});

test.for<[string, Given, boolean]>([
  ["other replicas", {}, true],
  ["the children and charts that follow them", { changed: ["observed", "children", "chart"] }, true],
  ["another field too", { spec: { image: "b", replicas: 2 } }, false],
  ["a revision too", { to: "new" }, false],
  ["a rotated secret too", { changed: ["secret"] }, false],
  ["no edit", { generation: 1 }, false],
  ["a kind without scale", { hasScale: false }, false],
])("only a change of scale: %s", ([, given, isScaleOnly]) => {
  expect(causeWith({ hasScale: true, ...given }).isScaleOnly).toBe(isScaleOnly);
});
