import { createTarget } from "@slipway/deploy/engine";
import type { KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { fakePass, mounting, object, ownedBy, type Scene } from "../../../../../tests/support/fake-pass.ts";
import { findObstacleToReplacing } from "./immutable-fields.ts";

const [web, job] = [object("Deployment/web"), object("Job/migrate")];
const deleting = { persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" } };
const cluster = [ownedBy(job, object("PersistentVolumeClaim/data"))];

test.for<[string, KubernetesObject, Scene & { isMarked?: false; isAdopted?: true }, string | undefined]>([
  ["a marked workload", web, {}, undefined],
  ["a workload without the mark", web, { isMarked: false }, "no mark"],
  ["a Secret without the mark", object("Secret/a"), { isMarked: false }, "no mark"],
  ["a custom object", object("Store/a"), { isMarked: false }, "its kind"],
  ["a StatefulSet that finds its claims again", mounting("StatefulSet/db"), {}, undefined],
  ["a StatefulSet that deletes its claims", mounting("StatefulSet/db", undefined, deleting), {}, "data"],
  [
    "that StatefulSet after a tenant's edit",
    mounting("StatefulSet/db", undefined, deleting),
    { by: ["tenant"] },
    "data",
  ],
  ["a workload that is being adopted", web, { isAdopted: true }, "adoption"],
  ["a Job that is being adopted", job, { isAdopted: true }, undefined],
  ["a Job that owns a claim", job, { cluster }, "data"],
  ["that Job after a tenant's edit", job, { cluster, by: ["tenant"] }, undefined],
  ["that Job after an edit and a changed lookup", job, { cluster, by: ["tenant", "reads"] }, "data"],
])("the obstacle to replacing %s", async ([, live, { isMarked = true, isAdopted = false, ...scene }, expected]) => {
  const change = { action: "recreate", target: createTarget(live), live, consented: isMarked };
  const found = await findObstacleToReplacing(
    change as never,
    { isAdopted, wanted: [] },
    fakePass({ by: ["revision"], ...scene }),
  );
  expect(found?.obstacle).toBe(expected);
});
