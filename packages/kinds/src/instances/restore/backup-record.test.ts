import { jobSpecOf } from "@slipway/deploy/engine";
import { expect, test } from "vitest";
import { fakePass, object, recordOf, type Scene } from "../../../../../tests/support/fake-pass.ts";
import { formatInstanceRecord, instanceRecordAnnotation } from "../../record/instance-record.ts";
import { restoredChildren } from "./backup-record.ts";

const store = object("Store/a");
const job = (host: string) => object("Job/a", { spec: { template: { spec: { hostname: host } } } });

/** The backup is from the namespace `former`. */
function restore(saved: object, scene: Scene, owner = {}) {
  const children = [{ ...saved, namespace: undefined }] as never;
  const text = formatInstanceRecord({ uid: "earlier", namespace: "former", name: "shop", children, ...owner });
  const { metadata } = object(
    "Shop/shop",
    {},
    { namespace: "present", annotations: { [instanceRecordAnnotation]: text } },
  );
  const { parent, rendered, kind } = fakePass({ ...scene, instance: { metadata } });
  return restoredChildren(parent.object, rendered, kind);
}

const holdsData = "it did before the restore";

test.for<[string, object, Scene, object | undefined]>([
  ["a plain child", {}, { wanted: [store] }, undefined],
  ["a child with data", { holdsData: true }, { wanted: [store] }, { holdsData, namespace: "present" }],
  ["a child whose operator has reported", { reported: "status" }, { wanted: [store] }, { reported: "status" }],
  [
    "a child that the status has by now",
    { holdsData: true },
    { wanted: [store], records: [recordOf(store)] },
    undefined,
  ],
  ["a dropped child with data", { holdsData: true }, {}, { holdsData, prune: "WhenReady" }],
  [
    "one that a lookup may bring back",
    { holdsData: true },
    { rendered: { reads: [{ question: { sort: "lookup" } }] } },
    { holdsData, prune: "AfterNextChange" },
  ],
  ["one that an unfinished render lacks", { holdsData: true }, { rendered: { needs: "a value" } }, undefined],
])("what a restore remembers of %s", ([, saved, scene, expected]) => {
  expect(restore(recordOf(store, saved), scene)).toMatchObject(expected ? [expected] : []);
});

test.for([{ uid: "Shop/shop" }, { name: "other" }])(
  "a record with %o is not from a backup of the instance",
  (owner) => {
    expect(restore(recordOf(store, { holdsData: true }), { wanted: [store] }, owner)).toEqual([]);
  },
);

test.for([
  ["is the same", "db", "db", true],
  ["differs only in the namespace", "db.former", "db.present", true],
  ["has changed", "db.former", "cache.present", false],
] as const)("whether a completed Job counts as done after a restore if its spec %s", ([, before, after, isDone]) => {
  const saved = recordOf(job(before), { completedSpec: jobSpecOf({ body: job(before) }) });
  const jobSpec = jobSpecOf({ body: job(isDone ? after : before) });
  expect(restore(saved, { wanted: [job(after)] })).toMatchObject([{ isComplete: true, jobSpec }]);
});
