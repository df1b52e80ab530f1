import type { KubernetesObject } from "@slipway/objects";
import { keyOf } from "@slipway/objects/facts";
import { expect, test } from "vitest";
import { annotated, fakePass, mounting, object } from "../../../../../tests/support/fake-pass.ts";
import { findPassedClaims } from "./passed-claims.ts";

const claim = (mode: string) => object("PersistentVolumeClaim/data", { spec: { accessModes: [mode] } });
const next = mounting("Deployment/new", "data");

test.for<[string, KubernetesObject, KubernetesObject[], boolean]>([
  ["a new server needs its ReadWriteOnce claim", next, [claim("ReadWriteOnce")], true],
  ["a new server needs its ReadWriteOncePod claim", next, [claim("ReadWriteOncePod")], true],
  ["both can mount the claim", next, [claim("ReadWriteMany")], false],
  ["the claim is no child", next, [], false],
  ["the server exists already", next, [claim("ReadWriteOnce"), next], false],
  ["only a Job needs the claim", mounting("Job/new", "data"), [claim("ReadWriteOnce")], false],
])("whether a dropped workload has an heir if %s", async ([, wanted, cached, hasHeir]) => {
  const { heir } = await findPassedClaims(mounting("Deployment/old", "data"), [wanted], fakePass({ cached }));
  expect(heir).toBe(hasHeir ? keyOf(wanted) : undefined);
});

test.for<[string, KubernetesObject, boolean]>([
  ["another workload mounts its claim", mounting("Deployment/new", "data-db-0"), true],
  ["the author leaves its claim behind", annotated(next, { "slipway/unmount": "data-db-*" }), true],
  ["nothing mounts its claim", next, false],
])("whether a dropped StatefulSet has passed on its data if %s", async ([, wanted, hasPassedClaims]) => {
  expect(await findPassedClaims(mounting("StatefulSet/db"), [wanted], fakePass())).toEqual({ hasPassedClaims });
});
