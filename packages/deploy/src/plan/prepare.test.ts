import { type ApiResource, type Compiled, createValue, type JsonObject } from "@slipway/objects";
import { kubernetesKinds } from "@slipway/objects/kubernetes";
import { expect, test } from "vitest";
import { prepare } from "./prepare.ts";

const widget: ApiResource = {
  group: "example.dev",
  version: "v1",
  kind: "Widget",
  resource: "widgets",
  namespaced: true,
  verbs: [],
};

function compiled(object: JsonObject, line = 1): Compiled {
  const location = { file: "main.ts", line };
  return { value: createValue(object), instance: "app", component: "shop/web", transformer: "ApiObject", location };
}

function run(...objects: JsonObject[]): ReturnType<typeof prepare> {
  return prepare(
    objects.map((object, index) => compiled(object, index + 1)),
    {
      set: { name: "shop", namespace: "home" },
      kinds: [widget, ...kubernetesKinds().map((kind) => ({ ...kind, resource: "" }))],
    },
  );
}

const configMap = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" } };

test.for<[string, JsonObject, JsonObject]>([
  [
    "a namespaced object without a namespace gets that of the set",
    configMap,
    { metadata: { name: "a", namespace: "home" } },
  ],
  [
    "a cluster-wide one loses its namespace",
    { apiVersion: "v1", kind: "Namespace", metadata: { name: "a", namespace: "b" } },
    { metadata: { name: "a" } },
  ],
  [
    "what a server sets is left out",
    {
      ...configMap,
      metadata: {
        name: "a",
        namespace: "x",
        uid: "u",
        resourceVersion: "7",
        creationTimestamp: null,
        managedFields: [],
      },
      status: {},
    },
    { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a", namespace: "x" } },
  ],
  [
    "texts of a Secret are encoded, so that a key can be dropped later",
    { apiVersion: "v1", kind: "Secret", metadata: { name: "a" }, stringData: { b: "c" } },
    { data: { b: "Yw==" } },
  ],
  [
    "the rules of an aggregated role are its controller's",
    {
      apiVersion: "rbac.authorization.k8s.io/v1",
      kind: "ClusterRole",
      metadata: { name: "a" },
      aggregationRule: {},
      rules: [],
    },
    { apiVersion: "rbac.authorization.k8s.io/v1", kind: "ClusterRole", metadata: { name: "a" }, aggregationRule: {} },
  ],
])("%s", ([, object, expected]) => {
  const [target] = run(object).targets;
  expect(target?.body).toMatchObject(expected);
  for (const name of ["status", "rules", "stringData"]) {
    if (!(name in expected)) expect(target?.body).not.toHaveProperty(name);
  }
});

test("everything that is wrong is told at once, with its line", () => {
  const wrong = [
    { kind: "ConfigMap", metadata: { name: "a" } },
    { apiVersion: "v1", kind: "ConfigMap", metadata: { generateName: "a-" } },
    { apiVersion: "example.dev/v1", kind: "Gadget", metadata: { name: "g" } },
    { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "big" }, data: { a: "x".repeat(1_048_577) } },
  ];
  expect(() => run(...wrong)).toThrow(
    [
      "main.ts:1 (shop/web): ConfigMap/a: apiVersion is missing",
      "main.ts:2 (shop/web): ConfigMap/: cannot use generateName with apply. Give the object a name, so that it can be found again.",
      "main.ts:3 (shop/web): Gadget/g: the cluster has no kind Gadget in group example.dev, and the input does not define it. " +
        "Correct apiVersion and kind, add the CustomResourceDefinition, or depend on the operator that registers it.",
      "main.ts:4 (shop/web): ConfigMap/big: data takes 1048577 bytes, and at most 1048576 can be stored",
    ].join("\n"),
  );
});

test.for(["data", "stringData"])("a Secret value that was typed into a key of %s is refused and hidden", (member) => {
  const secret = { apiVersion: "v1", kind: "Secret", metadata: { name: "s" }, [member]: { "password:x": null } };
  expect(() => run(secret)).toThrow(`Secret/s: ${member}["password:***"]: a key may contain only letters`);
});

test("lists are opened, hooks of Helm are left out, equal copies become one", () => {
  const hook = { ...configMap, metadata: { name: "h", annotations: { "helm.sh/hook": "pre-install" } } };
  const { targets, notes } = run({ apiVersion: "v1", kind: "List", items: [configMap, hook] }, configMap);
  expect(targets.map(({ ref }) => ref.name)).toEqual(["a"]);
  expect(notes.map(({ object, text }) => `${object}: ${text}`)).toEqual([
    "ConfigMap/home/a: given twice with the same content, applied once",
  ]);
});

test("the note on an ignored namespace names the object without it", () => {
  const given = compiled({ apiVersion: "v1", kind: "Namespace", metadata: { name: "prod", namespace: "prod" } });
  const kinds = kubernetesKinds().map((kind) => ({ ...kind, resource: "" }));
  const { notes } = prepare([{ ...given, transformer: "manifest" }], { set: { name: "a", namespace: "b" }, kinds });
  expect(notes.map(({ object }) => object)).toEqual(["Namespace/prod"]);
});

test("objects of a List are told with their producers, too", () => {
  const list = { apiVersion: "v1", kind: "List", items: [{ ...configMap, data: { b: "c" } }] };
  expect(() => run(configMap, list)).toThrow(/share one identity.*main\.ts:1.*main\.ts:2/s);
});

test("two objects that are one in the cluster are refused with both producers", () => {
  expect(() => run(configMap, { ...configMap, data: { b: "c" } })).toThrow(
    /share one identity.*main\.ts:1.*main\.ts:2/s,
  );
});

test.for([
  ["\n", false],
  ["-----BEGIN CERTIFICATE-----", true],
] as const)("a conversion caBundle of %j is kept: %s", ([pem, isKept]) => {
  const spec = { conversion: { webhook: { clientConfig: { caBundle: btoa(pem) } } } };
  const { targets } = run({
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "a" },
    spec,
  });
  expect(JSON.stringify(targets).includes("caBundle")).toBe(isKept);
});
