import type { KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import {
  compiled,
  fakePass,
  mounting,
  object,
  parent,
  type Scene,
  secondsAgo,
} from "../../../../../tests/support/fake-pass.ts";
import { hasClaims } from "./restored-claims.ts";

const claim = (name: string, metadata = {}) => ({ cluster: [object(`PersistentVolumeClaim/${name}`, {}, metadata)] });
const [web, db] = [mounting("Deployment/web", "data"), mounting("StatefulSet/db")];
const unlisted = { forbidden: ["PersistentVolumeClaim"] };

test.for<[string, KubernetesObject, Scene, boolean]>([
  ["the claim that a workload names", web, claim("data"), true],
  ["another claim", web, claim("other"), false],
  ["a claim that is being deleted", web, claim("data", { deletionTimestamp: secondsAgo(1) }), false],
  ["the claim of any replica", db, claim("data-db-12"), true],
  ["the claim of another StatefulSet", db, claim("data-db-old-0"), false],
  ["claims that cannot be listed", web, unlisted, true],
  ["such claims, for a render that mounts none", object("Deployment/web"), unlisted, false],
])("whether data has come back with %s", async ([, wanted, scene, expected]) => {
  expect(await hasClaims(parent.object, compiled([wanted]), fakePass(scene).kind)).toBe(expected);
});
