import { expect, test } from "vitest";
import { revisionChangeAfter } from "./revision-change.ts";

const definition = {
  metadata: { annotations: { "slipway/withdrawn": "undone" } },
  status: { revision: "new", completedRevisions: ["older", "old", "undone"] },
};

/** `old down Changed`: a revision, how the status differs from a ready one, and the stored state. */
function statusOf(text: string) {
  const [revision = "", ...traits] = text.split(" ");
  const state = traits.find((each) => /^[A-Z]/.test(each));
  const status = traits.includes("down") ? "False" : "True";
  return {
    revision,
    conditions: [{ type: "Ready", status, observedGeneration: traits.includes("edited") ? 1 : 2 }],
    children: [{ fingerprint: traits.includes("rewritten") ? "b" : "a" }],
    ...(state && { revisionChange: { state, stable: traits.includes("lapsed") ? "older" : "old" } }),
  };
}

test.for([
  ["a first pass", "", "old down", undefined],
  ["an instance that has never moved", "old edited", "old", undefined],
  ["other children", "old", "new rewritten", "Changed"],
  ["the same children", "old Changed", "new", "Unchanged"],
  ["the same children, which are no longer ready", "old", "new down", "Changed"],
  ["the same children as an abandoned revision", "bad Changed", "new", "Changed"],
  ["trouble under the stable revision", "old down Changed", "new down", "WasNotReady"],
  ["trouble under a superseded revision", "older down Changed", "new down", "WasNotReady"],
  ["a later failure", "new Changed", "new down", "Changed"],
  ["an edit", "new edited Changed", "new down", "Edited"],
  ["an edit after a restore", "new edited", "new down", "Edited"],
  ["an edit of an instance that is down", "new down edited Changed", "new down", "Changed"],
  ["a fix", "bad down Changed", "new down", "Recovering"],
  ["a fix after a restore", "bad down", "new down", "Recovering"],
  ["a second fix", "bad down Recovering", "new down", "Recovering"],
  ["a fix that works at once", "bad down Changed", "new", "Changed"],
  ["a fix of what an edit has broken", "bad down Edited", "new down", "WasNotReady"],
  ["a fix of an instance that was not changed", "bad down Unchanged", "new down", "WasNotReady"],
  ["an undo", "undone down Changed", "old down", "Recovering"],
  ["an undo of the revision that it was created with", "undone down", "old down", "WasNotReady"],
  ["a fix after an undo", "old down Recovering", "new down", "Recovering"],
  ["a recovery", "new down Recovering", "new", "Changed"],
  ["an instance that an earlier rollout has excused", "old down Recovering lapsed", "new down", "WasNotReady"],
] as const)("%s: from %j to %j is %s", ([, before, after, state]) => {
  const instance = { apiVersion: "a/v1", kind: "App", metadata: { generation: 2 }, status: statusOf(before) };
  expect(revisionChangeAfter(instance, statusOf(after), definition as never)?.state).toBe(state);
});

test.for([
  ["scaling", "new Changed", "a", ["scale"], "Changed"],
  ["scaling that leaves no manager", "new Changed", "a", [], "Changed"],
  ["scaling after a restore", "new", "a", ["scale"], "Changed"],
  ["scaling after an edit", "new Edited", "a", ["scale"], "Edited"],
  ["scaling together with an edit", "new Changed", "b", ["scale"], "Edited"],
  ["an edit of the replicas", "new Changed", "a", [""], "Edited"],
] as const)("the state after %s", ([, before, image, subresources, state]) => {
  const scalable = { ...definition, spec: { scale: { specReplicasPath: ".spec.web.replicas" } } } as never;
  const status = statusOf(before);
  const ready = { metadata: { generation: 2 }, spec: { web: { replicas: 1, image: "a" } }, status };
  const fieldsV1 = { "f:spec": { "f:web": { "f:replicas": {} } } };
  const written = {
    metadata: { generation: 3, managedFields: subresources.map((subresource) => ({ subresource, fieldsV1 })) },
    spec: { web: { image, replicas: 2 } },
    status: { ...status, revisionChange: revisionChangeAfter(ready as never, status, scalable) },
  };
  expect(revisionChangeAfter(written as never, statusOf("new down"), scalable)?.state).toBe(state);
});
