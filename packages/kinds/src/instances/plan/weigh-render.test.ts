import { createTarget } from "@slipway/deploy/engine";
import type { KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { annotated, child, fakePass, mounting, object, type Scene } from "../../../../../tests/support/fake-pass.ts";
import { findRenderConsequences } from "./weigh-render.ts";

const claim = (name: string, phase = "Bound") => object(`PersistentVolumeClaim/${name}`, { status: { phase } });
const [web, moved] = [mounting("Deployment/web", "shop-data"), mounting("Deployment/web", "other")];
const set = (name: string, replicas: number) => mounting(`StatefulSet/${name}`, undefined, { replicas });
const ofSet = { cached: [child(set("db", 2))], cluster: [claim("data-db-0"), claim("data-db-1")] };
const marks = { "helm.sh/resource-policy": "keep", "slipway/prune": "true", "slipway/replace-on-change": "true" };
const record = JSON.stringify({ format: 1, uid: "former", namespace: "n", name: "shop", children: [] });
/** Its backup had no field managers, and its claim is not bound yet. */
const restored: Scene = {
  instance: annotated(object("Shop/shop"), { "slipway/record": record }),
  cause: { isFirst: true },
  records: [],
  cluster: [claim("shop-data", "Pending")],
};

test.for<[string, KubernetesObject[], Scene, "mounted" | "lost" | "refused"]>([
  ["a revision that keeps the mount", [web], {}, "mounted"],
  ["a revision that renames the workload", [mounting("Deployment/new", "shop-data")], {}, "mounted"],
  ["a revision that mounts another claim", [moved], {}, "refused"],
  ["a revision that drops the workload", [], {}, "refused"],
  ["a revision that leaves the claim to a Job", [mounting("Job/a", "shop-data")], {}, "refused"],
  [
    "a revision that leaves it to an init container",
    [mounting("Deployment/web", "shop-data", {}, "initContainers")],
    {},
    "refused",
  ],
  ["a revision with every other mark", [annotated(moved, marks)], {}, "refused"],
  ["a revision with slipway/unmount", [annotated(moved, { "slipway/unmount": "a, {name}-data" })], {}, "lost"],
  ["a revision that releases another claim", [annotated(moved, { "slipway/unmount": "{name}-logs" })], {}, "refused"],
  [
    "a revision after the claim was annotated",
    [moved],
    { cluster: [annotated(claim("shop-data"), { "slipway/unmount": "true" })] },
    "lost",
  ],
  ["a revision, if the claim was never bound", [moved], { cluster: [claim("shop-data", "Pending")] }, "mounted"],
  ["a revision, if claims cannot be listed", [moved], { cluster: [], forbidden: ["PersistentVolumeClaim"] }, "refused"],
  ["a revision with fewer replicas", [set("db", 1)], ofSet, "mounted"],
  ["a revision that renames a StatefulSet", [set("new", 2)], ofSet, "refused"],
  ["a tenant's edit", [moved], { by: ["tenant"] }, "lost"],
  ["the code of an outer kind", [moved], { by: ["parent"] }, "refused"],
  ["a render that has yet to reach the workload", [], { cause: { isWholeRender: false } }, "mounted"],
  ["a restore whose render mounts another claim", [moved], restored, "refused"],
  ["a restore with slipway/unmount", [annotated(moved, { "slipway/unmount": "*" })], restored, "lost"],
  ["a restore of a mount that somebody else may have added", [object("Deployment/web")], restored, "mounted"],
  [
    "a restore that drops the mount of a claim template",
    [object("StatefulSet/db")],
    { ...restored, ...ofSet },
    "refused",
  ],
])("the data after %s", async ([, wanted, scene, expected]) => {
  const pass = fakePass({ by: ["revision"], cached: [child(web)], cluster: [claim("shop-data")], ...scene });
  const { costs } = await findRenderConsequences(
    { targets: wanted.map((it) => createTarget(it)), hooks: [] } as never,
    pass,
  );
  const isRefused = costs.some(({ verdict }) => verdict === "refused");
  expect(isRefused ? "refused" : costs.length > 0 ? "lost" : "mounted").toBe(expected);
});
