import type { KubernetesObject } from "@slipway/objects";
import { expect, test } from "vitest";
import {
  annotated,
  fakePass,
  mounting,
  object,
  ownedBy,
  recordOf,
  type Scene,
} from "../../../../../tests/support/fake-pass.ts";
import { findDataToKeep, withListedData } from "./find-data.ts";

const [store, claim, secret] = [object("Store/a"), object("PersistentVolumeClaim/data"), object("Secret/between")];
const indirectly = [ownedBy(store, secret), ownedBy(secret, claim)];
const marked = (base: KubernetesObject) => annotated(base, { "slipway/prune": "true" });
const cloud = object("Store/b", { spec: { forProvider: {} } });
const scratch = object("Pod/p", { spec: { volumes: [{ name: "tmp", ephemeral: {} }] } });
const definition = object("KindDefinition/inners.acme.example", { spec: { creates: ["stores.operator.example"] } });
const inner = (of: KubernetesObject) =>
  object("Inner/x", { status: { conditions: [{ type: "Ready" }], children: [recordOf(of)] } });
const installed = "what it has installed may include claims";

test.for<[string, KubernetesObject, Scene, string | undefined]>([
  ["a plain custom object", store, { cluster: [claim] }, undefined],
  ["the owner of a claim", store, { cluster: [ownedBy(store, claim)] }, "it owns the claim data"],
  ["the indirect owner of a claim", store, { cluster: indirectly }, "it owns the claim data"],
  ["such an owner with slipway/prune", marked(store), { cluster: indirectly }, undefined],
  [
    "an object beside a circle of owners",
    store,
    { cluster: [ownedBy(secret, secret), ownedBy(secret, claim)] },
    undefined,
  ],
  [
    "the owner of a pod's ephemeral volume",
    store,
    { cluster: [ownedBy(store, scratch), ownedBy(scratch, object("PersistentVolumeClaim/p-tmp"))] },
    undefined,
  ],
  ["a StatefulSet with claim templates", mounting("StatefulSet/db"), {}, "it has claim templates"],
  ["a StatefulSet that only mounts a claim", mounting("StatefulSet/db", "data"), { cluster: [claim] }, undefined],
  ["a HelmRelease", object("HelmRelease/a"), {}, installed],
  ["an Application of Argo CD", object("Application/a"), {}, installed],
  ["an Application with slipway/prune", marked(object("Application/a")), {}, undefined],
  ["a resource of Crossplane", cloud, {}, "it is a cloud resource"],
  [
    "a listed resource",
    store,
    { definition: { holdsData: ["stores.operator.example"] } },
    "its resource is in holdsData",
  ],
  ["a child that was listed before", store, { records: [recordOf(store, { holdsData: "it was" })] }, "it was"],
  [
    "an instance whose child holds data",
    inner(cloud),
    { cluster: [definition, cloud] },
    "its child Store/b holds data",
  ],
  ["an instance whose child is marked", inner(cloud), { cluster: [definition, marked(cloud)] }, undefined],
  ["an instance whose child is gone", inner(cloud), { cluster: [definition] }, undefined],
  [
    "a built-in child beside unreadable owners",
    object("ConfigMap/a"),
    { cluster: indirectly, forbidden: ["Secret"] },
    undefined,
  ],
])("the data of %s", async ([, live, scene, fact]) => {
  expect(await findDataToKeep(live, fakePass(scene))).toEqual(fact && { fact, isCertain: true });
});

test.for<[string, KubernetesObject, Scene]>([
  [
    "the owners of the claim data cannot be read beyond Secret/between",
    store,
    { cluster: indirectly, forbidden: ["Secret"] },
  ],
  ["the controller may not list claims, so upgrade its role", store, { forbidden: ["PersistentVolumeClaim"] }],
  ["its child Store/b cannot be read", inner(cloud), { cluster: [definition, cloud], forbidden: ["Store"] }],
  ["its status does not list its children yet", object("Inner/x"), { cluster: [definition] }],
])("a custom child may hold data if %s", async ([fact, live, scene]) => {
  expect(await findDataToKeep(live, fakePass(scene))).toEqual({ fact, isCertain: false });
});

test("the records note which wanted children the kind lists in holdsData", () => {
  const records = [recordOf(store), recordOf(cloud, { prune: "WhenReady" }), recordOf(secret)];
  const noted = withListedData(records, fakePass({ definition: { holdsData: ["stores.operator.example"] } }));
  expect(noted.map(({ holdsData }) => holdsData)).toEqual(["its resource is in holdsData", undefined, undefined]);
});
