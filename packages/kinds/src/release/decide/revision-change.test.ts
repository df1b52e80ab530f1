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
  { title: "a first pass", before: "", after: "old down", state: undefined },
  { title: "an instance that has never moved", before: "old edited", after: "old", state: undefined },
  { title: "other children", before: "old", after: "new rewritten", state: "Changed" },
  { title: "the same children", before: "old Changed", after: "new", state: "Unchanged" },
  { title: "the same children, which are no longer ready", before: "old", after: "new down", state: "Changed" },
  { title: "the same children as an abandoned revision", before: "bad Changed", after: "new", state: "Changed" },
  { title: "trouble under the stable revision", before: "old down Changed", after: "new down", state: "WasNotReady" },
  {
    title: "trouble under a superseded revision",
    before: "older down Changed",
    after: "new down",
    state: "WasNotReady",
  },
  { title: "a later failure", before: "new Changed", after: "new down", state: "Changed" },
  { title: "an edit", before: "new edited Changed", after: "new down", state: "Edited" },
  { title: "an edit after a restore", before: "new edited", after: "new down", state: "Edited" },
  {
    title: "an edit of an instance that is down",
    before: "new down edited Changed",
    after: "new down",
    state: "Changed",
  },
  { title: "a fix", before: "bad down Changed", after: "new down", state: "Recovering" },
  { title: "a fix after a restore", before: "bad down", after: "new down", state: "Recovering" },
  { title: "a second fix", before: "bad down Recovering", after: "new down", state: "Recovering" },
  { title: "a fix that works at once", before: "bad down Changed", after: "new", state: "Changed" },
  { title: "a fix of what an edit has broken", before: "bad down Edited", after: "new down", state: "WasNotReady" },
  {
    title: "a fix of an instance that was not changed",
    before: "bad down Unchanged",
    after: "new down",
    state: "WasNotReady",
  },
  { title: "an undo", before: "undone down Changed", after: "old down", state: "Recovering" },
  {
    title: "an undo of the revision that it was created with",
    before: "undone down",
    after: "old down",
    state: "WasNotReady",
  },
  { title: "a fix after an undo", before: "old down Recovering", after: "new down", state: "Recovering" },
  { title: "a recovery", before: "new down Recovering", after: "new", state: "Changed" },
  {
    title: "an instance that an earlier rollout has excused",
    before: "old down Recovering lapsed",
    after: "new down",
    state: "WasNotReady",
  },
] as const)("$title: from $before to $after is $state", ({ before, after, state }) => {
  const instance = { apiVersion: "a/v1", kind: "App", metadata: { generation: 2 }, status: statusOf(before) };
  expect(revisionChangeAfter(instance, statusOf(after), definition as never)?.state).toBe(state);
});

test.for([
  { title: "scaling", before: "new Changed", image: "a", subresources: ["scale"], state: "Changed" },
  { title: "scaling that leaves no manager", before: "new Changed", image: "a", subresources: [], state: "Changed" },
  { title: "scaling after a restore", before: "new", image: "a", subresources: ["scale"], state: "Changed" },
  { title: "scaling after an edit", before: "new Edited", image: "a", subresources: ["scale"], state: "Edited" },
  {
    title: "scaling together with an edit",
    before: "new Changed",
    image: "b",
    subresources: ["scale"],
    state: "Edited",
  },
  { title: "an edit of the replicas", before: "new Changed", image: "a", subresources: [""], state: "Edited" },
] as const)("the state after $title", ({ before, image, subresources, state }) => {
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
