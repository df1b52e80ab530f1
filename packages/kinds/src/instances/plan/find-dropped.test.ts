import { createTarget } from "@slipway/deploy/engine";
import type { KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import {
  annotated,
  child,
  fakePass,
  object,
  parent,
  recordOf,
  type Scene,
  withMetadata,
} from "../../../../../tests/support/fake-pass.ts";
import { findDroppedChildren } from "./find-dropped.ts";

const old = child(object("ConfigMap/old"));
const claim = child(object("PersistentVolumeClaim/data"));
const consent = { "slipway/prune": "true" };

function find(scene: Scene, hooks: readonly KubernetesObject[] = []) {
  const [targets, hookTargets] = [scene.wanted ?? [], hooks].map((all) => all.map((each) => createTarget(each)));
  return findDroppedChildren({ targets, hooks: hookTargets } as never, fakePass({ by: ["revision"], ...scene }));
}

test.for<[string, KubernetesObject, Scene, string | undefined]>([
  ["an edit drops", old, { by: ["tenant"] }, "Now"],
  ["a revision drops", old, {}, "WhenReady"],
  ["a lookup drops", old, { by: ["reads"] }, "AfterNextChange"],
  ["a list drops", old, { by: ["reads"], rendered: { unlisted: new Set([old.metadata.uid]) } }, "Now"],
  ["is still rendered", old, { wanted: [old] }, undefined],
  ["an unfinished render lacks", old, { rendered: { extent: "unfinished" } }, undefined],
  ["has only copied the labels", object("ConfigMap/old", {}, { labels: parent.labels }), {}, undefined],
  ["has lost the labels", withMetadata(old, { labels: {} }), {}, undefined],
  ["is being deleted", withMetadata(old, { deletionTimestamp: "2026-01-01T00:00:00Z" }), {}, undefined],
  ["is marked to be kept", annotated(old, { "helm.sh/resource-policy": "keep" }), {}, undefined],
  ["is a claim", claim, {}, undefined],
  ["is a claim with slipway/prune", annotated(claim, consent), {}, "WhenReady"],
  ["is a claim that may also be unmounted", annotated(claim, { ...consent, "slipway/unmount": "true" }), {}, undefined],
])("when an object is pruned that %s", async ([, live, scene, prune]) => {
  const { dropped } = await find({ cached: [live], ...scene });
  expect(dropped.map((each) => each.prune)).toEqual(prune ? [prune] : []);
});

test("the object of a rendered hook is not dropped", async () => {
  expect((await find({ cached: [old] }, [old])).dropped).toEqual([]);
});

const many = Array.from({ length: 10 }, (_, index) => child(object(`ConfigMap/${index}`)));
const limit = (pruneLimit: number) => ({ rollout: { pruneLimit } });

test.for<[string, Scene, boolean]>([
  ["a revision drops all children", { cached: [old] }, true],
  ["an edit drops all children", { cached: [old], by: ["tenant"] }, false],
  ["a revision drops more than the limit", { wanted: many.slice(4) }, true],
  ["a revision drops as many as the limit", { wanted: many.slice(3) }, false],
  ["a revision drops most of nine", { cached: many.slice(1), wanted: many.slice(9) }, false],
  ["they were dropped before", { records: many.map((each) => recordOf(each, { prune: "WhenReady" })) }, false],
])("whether too many would be deleted if %s", async ([, scene, isRefused]) => {
  const { tooMany } = await find({ cached: many, definition: limit(0.3), ...scene });
  expect(tooMany !== undefined).toBe(isRefused);
});
