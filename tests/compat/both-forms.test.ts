import { type AdmissionStep, type Caller, mastersOnly, type ServedKind, writeObject } from "@slipway/apiserver";
import type { AdmissionStep as Step } from "@slipway/apiserver/generic";
import { startTestCluster } from "@slipway/apiserver/testing";
import { Budget } from "@slipway/objects";
import { expect, test } from "vitest";

const settings = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a", namespace: "default" } };
const user = { name: "jane", groups: [] };

test("a function sees the object after every mutating step", async () => {
  const seen: unknown[] = [];
  const admission: AdmissionStep[] = [
    async (_context, { object }) => void seen.push(object?.data),
    {
      mutate: async (_caller, { object }) =>
        object?.kind === "ConfigMap" ? { ...object, data: { a: "b" } } : undefined,
    },
  ];
  await using cluster = await startTestCluster({ admission });
  await cluster.client.create(settings);
  expect(seen.at(-1)).toEqual({ a: "b" });
});

test("a function that reaches a write without an adapter refuses it", async () => {
  await using cluster = await startTestCluster();
  const kind = cluster.server.catalog.find("", "v1", "configmaps")?.kind as ServedKind;
  const { signal } = new AbortController();
  const caller: Caller = { user, signal, warn: () => {}, budget: new Budget(), authorize: async () => {} };
  const step: AdmissionStep = async () => {};
  const how = { dryRun: false, fieldManager: "test" };
  const write = { key: settings.metadata, creates: "always", wanted: () => settings, how } as const;
  await expect(writeObject(caller, { kind, admission: [step] }, write)).rejects.toThrow(
    "an admission step is a function",
  );
});

test("an authorizer of an Access gets no more members, and mastersOnly answers it at once", async () => {
  const seen: string[] = [];
  await using cluster = await startTestCluster({ allows: (access) => seen.push(JSON.stringify(access)) > 0 });
  await cluster.request("GET", "/apis?a=b");
  expect(seen).toEqual(['{"isResource":false,"verb":"get","path":"/apis"}']);
  expect(mastersOnly()(user, { isResource: false, verb: "get", path: "/apis" })).toBe(false);
});

test("a step that is an instance of a class keeps its `this`", async () => {
  class Recorder implements Step {
    readonly names: string[] = [];
    async validate(_caller: Caller, { name }: { name: string }): Promise<void> {
      this.names.push(name);
    }
  }
  const recorder = new Recorder();
  await using cluster = await startTestCluster({ admission: [recorder] });
  await cluster.client.create(settings);
  expect(recorder.names).toContain("a");
});
