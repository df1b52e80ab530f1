import type { Compiled } from "@slipway/objects";
import { expect, test } from "vitest";
import { type ChildBounds, whyChildForbidden } from "./forbidden-child.ts";

const name = "clusterroles.rbac.authorization.k8s.io";
const role = { apiVersion: "rbac.authorization.k8s.io/v1", kind: "ClusterRole", metadata: { name: "a" } };
const child = { value: { toJSON: () => role }, component: "role" } as unknown as Compiled;
const withScope = `Write { resource: "${name}", scope: "Cluster" } in creates.`;

test.for<[ChildBounds, string[]]>([
  [{ namespace: "n", creates: [] }, [withScope]],
  [{ namespace: "n", creates: [name] }, [withScope]],
  [{ namespace: "n", creates: [name], clusterCreates: [name] }, []],
  [{ namespace: "", creates: [] }, [`Add "${name}" to creates.`]],
])("a cluster-scoped child gets only the entry of creates that allows it: %j", ([bounds, advice]) => {
  expect([...whyChildForbidden(child, { name, scope: "Cluster" }, bounds)]).toEqual(
    advice.map((each) => expect.stringContaining(each)),
  );
});
