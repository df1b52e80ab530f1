import { describeConsequence, findConsequences, mountsOf } from "@slipway/deploy/engine";
import type { KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import type { PassContext } from "../context.ts";
import { describeRefusedConsequences } from "./refused-costs.ts";

function database({
  name = "shop-db",
  image = "bitnami/postgresql:11",
  mountPath = "/db",
  value = "/db/data",
}): KubernetesObject {
  const containers = [
    { name: "db", image, env: [{ name: "PGDATA", value }], volumeMounts: [{ name: "data", mountPath }] },
  ];
  const spec = { template: { spec: { containers } }, volumeClaimTemplates: [{ metadata: { name: "data" } }] };
  return { apiVersion: "apps/v1", kind: "StatefulSet", metadata: { name, namespace: "n" }, spec };
}

async function wordsFor(next: KubernetesObject): Promise<{ summary: string; refusal: string }> {
  const claim = {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: "data-shop-db-0", namespace: "n" },
  };
  const { consequences: refused } = await findConsequences(
    { before: [database({})], after: [next], manager: "test" },
    async () => [claim],
  );
  const context = {
    parent: { object: { metadata: { name: "shop" } } },
    cause: { by: new Set() },
  } as unknown as PassContext; // the wording reads only these fields
  return {
    summary: refused.map((each) => describeConsequence(each).text).join(),
    refusal: describeRefusedConsequences({ is: "costs", refused, gained: mountsOf(next), wanted: [next] }, context),
  };
}

test.for(["postgres:18", "postgres:11", "bitnami/postgresql:18"])(
  "the subchart comes before a claim for %s",
  async (image) => {
    const { refusal } = await wordsFor(database({ name: "shop-next", image }));
    expect(refusal).toMatch(new RegExp(`postgresql:11, .* runs ${image}, .*subchart.*Only if .*keepClaim`));
  },
);

test("a successor of the same major version simply takes the claim", async () => {
  const { refusal } = await wordsFor(database({ name: "shop-next", image: "bitnami/postgresql:11.2" }));
  expect(refusal).toContain("To keep it, begin render");
});

test.for([{ mountPath: "/other" }, { value: "/other" }])(
  "a path on no claim gets no line to paste: %j",
  async (change) => {
    const { summary, refusal } = await wordsFor(database(change));
    for (const text of [summary, refusal]) expect(text).toContain("on no claim");
    expect(refusal).not.toContain("slipway/data-path");
  },
);

test("another folder of the claim gets a line to paste", async () => {
  expect((await wordsFor(database({ value: "/db/18" }))).refusal).toContain("slipway/data-path");
});

test("another repository does not hide another major version", async () => {
  expect((await wordsFor(database({ image: "postgres:18" }))).summary).toContain(
    "another major version from another repository",
  );
});
