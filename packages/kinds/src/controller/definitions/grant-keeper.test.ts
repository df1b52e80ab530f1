import { expect, test, vi } from "vitest";
import { deleteRestoredDuplicate } from "../../instances/unique/delete-copy.ts";
import { formatGrant, parseGrant } from "../../record/grant.ts";
import { withUniqueValues } from "../../record/unique-values.ts";
import { GrantKeeper } from "./grant-keeper.ts";

const value = "host=shop";
const grant = parseGrant(formatGrant(value, [{ definition: "apps", namespace: "first", name: "shop", children: [] }]));

function copyScene(apiVersion: string, type: string, finalizers: string[] = []) {
  const metadata = { namespace: "copy", name: "shop", annotations: { "helm.sh/resource-policy": "keep" }, finalizers };
  const copy = withUniqueValues({ apiVersion, kind: type, metadata }, [value]) as never;
  const get = async ({ name }: { name: string }) => (name === "shop" ? copy : undefined);
  const client = { get, list: async () => ({ items: [] }), delete: vi.fn() };
  const kind = {
    options: { client, childClient: client, grants: { get: () => grant } },
    state: { kinds: [], definition: { spec: {} } },
    instances: { isComplete: false, summaries: () => [] },
    recordEvent() {},
  };
  return { copy, kind, deletions: client.delete.mock.calls };
}

test.each([
  ["networking.k8s.io/v1", "Ingress", ["balancer.example/cleanup"], false],
  ["gateway.networking.k8s.io/v1", "HTTPRoute", [], false],
  ["storage.example/v1", "Bucket", ["storage.example/cleanup"], true],
  ["v1", "Namespace", [], true],
])("whether a kept copy of %s %s stays", async (apiVersion, type, finalizers, stays) => {
  const { copy, kind, deletions } = copyScene(apiVersion, type, finalizers);
  expect([await deleteRestoredDuplicate(copy, value, undefined, kind as never), deletions.length]).toEqual([
    stays,
    stays ? 0 : 1,
  ]);
});

test("no child is taken for a copy before the instances are listed", async () => {
  const { copy, kind, deletions } = copyScene("networking.k8s.io/v1", "Ingress");
  const after = vi.fn((_: number, _then: () => void) => () => {});
  const cluster = { host: { now: () => new Date(0), after }, objects: () => ({ onChange() {} }) };
  await using keeper = new GrantKeeper(cluster as never, () => ({ kind }) as never);
  vi.spyOn(keeper.store, "get").mockReturnValue(grant);
  keeper.start();
  keeper.noteChild("apps", copy);
  await expect.poll(() => after.mock.calls.length + deletions.length).toBe(1);
  expect(deletions).toEqual([]);
  kind.instances.isComplete = true;
  after.mock.lastCall?.[1]();
  await expect.poll(() => deletions.length).toBe(1);
});
