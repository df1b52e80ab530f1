import { createTarget } from "@slipway/deploy/engine";
import { expect, test } from "vitest";
import { annotated, fakePass, mounting, object, type Scene } from "../../../../../tests/support/fake-pass.ts";
import { emptyHookRecord, type HookRecord, hookPhaseOwing } from "../../record/hook-record.ts";
import { findSkippedInstall } from "./skipped-install.ts";

const hooks = Object.entries({ seed: "post-install", migrate: "pre-install,pre-upgrade", dump: "pre-delete" }).map(
  ([name, events]) => createTarget(annotated(object(`Job/${name}`), { "helm.sh/hook": events })),
);
const copied = { inherited: { isSettling: true } };
const skipped = { inherited: { isSettling: false, skippedInRun: 0 } };
const upgrading = { ...skipped, run: 1, phase: hookPhaseOwing(["pre-upgrade", "post-upgrade"]) };

/** The record is a saved one unless it is `copied`. */
async function find(stored: Partial<HookRecord>, scene: Scene = {}, request?: string) {
  const store = {
    request,
    record: { ...emptyHookRecord, ...stored },
    stored: { serial: stored === copied ? 0 : 1 },
    save: async (change: object) => Object.assign(store.record, change),
  };
  const plan = { hooks, live: new Map() };
  const findings = await findSkippedInstall(store as never, plan as never, fakePass(scene));
  return { ...store.record, named: JSON.stringify(findings).match(/(?<=Job\/n\/)\w+/g) ?? [] };
}

test.for<[string, Partial<HookRecord>, Scene, string[]]>([
  ["an instance that is no copy", {}, {}, []],
  ["a copy that has brought nothing", copied, {}, ["seed", "migrate"]],
  ["a copy with a child", copied, { cached: [object("ConfigMap/a")] }, []],
  [
    "a copy with its claim",
    copied,
    { wanted: [mounting("Deployment/a", "data")], cluster: [object("PersistentVolumeClaim/data")] },
    [],
  ],
  ["a restore whose children were deleted later", { inherited: { isSettling: false } }, {}, []],
  ["an empty copy in a later pass", skipped, { cached: [object("ConfigMap/a")] }, ["seed", "migrate"]],
  ["an empty copy whose upgrade runs a hook", upgrading, {}, ["seed"]],
])("the skipped install hooks of %s", async ([, stored, scene, named]) => {
  expect(await find(stored, scene)).toMatchObject({ named });
});

test.for([
  ["install", skipped, ["pre-install", "post-install"], true],
  ["install", upgrading, ["pre-install", "post-install", "pre-upgrade", "post-upgrade"], true],
  ["skip", skipped, [], true],
  ["skip", upgrading, ["pre-upgrade", "post-upgrade"], false],
  ["retry", skipped, [], false],
] as const)(
  "the request %s decides about a skipped install, or is meant for another hook: case %#",
  async ([request, stored, owed, isDecided]) => {
    const { phase, inherited, named } = await find(stored, {}, request);
    expect([phase.owed, inherited?.skippedInRun === undefined, named.length === 0]).toEqual([
      owed,
      isDecided,
      isDecided,
    ]);
  },
);
