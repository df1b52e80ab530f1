import { hashOf, instanceIdOf, instanceLabel, kindLabel } from "@slipway/kinds/definitions";
import type { KubeClient } from "@slipway/objects";
import { expect, test } from "vitest";
import { findLeftVolumes } from "./left-volumes.ts";

test("a claim with the label of a live instance is not left, even if it is no child", async () => {
  const [namespace, definition] = ["shop", "sites.acme.example"];
  const claimOf = (name: string) => {
    const labels = { [kindLabel]: hashOf(definition), [instanceLabel]: instanceIdOf({ namespace, name }, definition) };
    return { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { namespace, name, labels } };
  };
  const objects = [claimOf("live"), claimOf("gone"), { kind: "Site", metadata: { namespace, name: "live" } }];
  const client = {
    kinds: async () => [{ group: "acme.example", version: "v1", kind: "Site", resource: "sites", namespaced: true }],
    list: async ({ kind }: { kind: string }) => ({ items: objects.filter((each) => each.kind === kind) }),
  } as unknown as KubeClient; // the stand-in has only the methods that the search calls
  expect(await findLeftVolumes(namespace, client, new AbortController().signal)).toMatchObject([{ name: "gone" }]);
});
