import { describe, expect, test } from "vitest";
import type { JsonObject } from "../json/json.ts";
import { checkObjects, ObjectChecker } from "./check-objects.ts";
import { formatObjectProblem } from "./object-problem.ts";

const labels = { app: "web" };
const pod = { metadata: { labels }, spec: { containers: [{ name: "web", image: "nginx" }] } };
const deploymentSpec = { selector: { matchLabels: labels }, template: pod };

function deployment(spec: object, more: object = {}): JsonObject {
  const metadata = { name: "web", namespace: "shop" };
  return { apiVersion: "apps/v1", kind: "Deployment", metadata, spec: { ...deploymentSpec, ...spec }, ...more };
}

function withContainer(container: object): JsonObject {
  const spec = { containers: [{ name: "web", image: "nginx", ...container }] };
  return deployment({ template: { ...pod, spec } });
}

const object = (apiVersion: string, kind: string, more: object = {}): JsonObject => ({
  apiVersion,
  kind,
  metadata: { name: "a" },
  ...more,
});

const found = (...objects: readonly unknown[]): string[] =>
  checkObjects(objects).map((problem) => `${problem.severity} ${problem.code} ${formatObjectProblem(problem)}`);

const container = "Deployment/shop/web: spec.template.spec.containers[0]";

test.for<[rule: string, given: JsonObject, problems: string[]]>([
  ["an object that is right has no problems", deployment({ replicas: 3 }), []],
  ["null stands for an absent value", deployment({ replicas: null }), []],
  [
    "a value of another type",
    deployment({ replicas: "three" }),
    ['error INVALID_FIELD Deployment/shop/web: spec.replicas: must be an integer, not the string "three".'],
  ],
  [
    "a number in quotes",
    deployment({ replicas: "3" }),
    [
      'error INVALID_FIELD Deployment/shop/web: spec.replicas: must be an integer, not the string "3". Write 3 without quotes.',
    ],
  ],
  [
    "a number without quotes, as YAML reads it",
    withContainer({ args: ["echo", 8] }),
    [`error INVALID_FIELD ${container}.args[1]: must be a string, not the number 8. Write the value in quotes.`],
  ],
  [
    "a quantity with an unknown unit",
    withContainer({ resources: { limits: { memory: "128MB" } } }),
    [
      `error INVALID_FIELD ${container}.resources.limits["memory"]: must be a quantity such as 500m or 128Mi, not the string "128MB". Write 128M (decimal) or 128Mi (binary, slightly larger).`,
    ],
  ],
  [
    "any quantity of Kubernetes",
    withContainer({ resources: { limits: { cpu: 1.5, memory: "+1e3", a: "1.5Gi" } } }),
    [],
  ],
  [
    "a misspelled field is reported once, though the right one is required",
    object("apps/v1", "Deployment", { spec: { selectr: deploymentSpec.selector, template: pod } }),
    ["error UNKNOWN_FIELD Deployment/a: spec.selectr: Kubernetes 1.36 has no such field. Did you mean selector?"],
  ],
  [
    "a field that belongs elsewhere",
    deployment({ image: "nginx" }),
    [
      "error UNKNOWN_FIELD Deployment/shop/web: spec.image: Kubernetes 1.36 has no such field. Did you mean spec.template.spec.containers[].image?",
    ],
  ],
  [
    "missing fields, however much is missing around them",
    object("batch/v1", "Job"),
    ["error MISSING_FIELD Job/a: spec.template: it is required."],
  ],
  [
    "a kind that is misspelled",
    object("v1", "Servce"),
    ["error UNKNOWN_KIND Servce/a: kind: Kubernetes 1.36 has no Servce in v1. Did you mean Service?"],
  ],
  [
    "a kind in the wrong group",
    object("v1", "Deployment"),
    ["error UNKNOWN_KIND Deployment/a: apiVersion: Kubernetes 1.36 has no Deployment in v1. Write apps/v1."],
  ],
  [
    "a version that was removed",
    object("batch/v1beta1", "CronJob"),
    [
      "error REMOVED_VERSION CronJob/a: apiVersion: Kubernetes 1.25 removed CronJob from batch/v1beta1. Write batch/v1.",
    ],
  ],
  [
    "a version that was removed with its group",
    object("extensions/v1beta1", "Ingress"),
    [
      "error REMOVED_VERSION Ingress/a: apiVersion: Kubernetes 1.22 removed Ingress from extensions/v1beta1. Write networking.k8s.io/v1.",
    ],
  ],
  [
    "a missing kind",
    { apiVersion: "v1", metadata: { name: "a" } },
    ["error MISSING_FIELD object/a: kind: it is required."],
  ],
  [
    "a missing apiVersion",
    { kind: "Service", metadata: { name: "a" } },
    ["error MISSING_FIELD Service/a: apiVersion: it is required. Write v1."],
  ],
  ["a kind in a version that a cluster may serve", object("resource.k8s.io/v1beta1", "ResourceClaim"), []],
  ["a custom kind that nobody has defined", object("example.com/v1", "Widget", { spec: { any: 1 } }), []],
  [
    "a namespace where there is none",
    object("rbac.authorization.k8s.io/v1", "ClusterRole", { metadata: { name: "a", namespace: "b" } }),
    [
      "warning UNUSED_NAMESPACE ClusterRole/b/a: metadata.namespace: a ClusterRole is cluster-scoped, so this has no effect. Remove it.",
    ],
  ],
  [
    "a selector that does not select its own pods",
    deployment({ selector: { matchLabels: { app: "wep" } } }),
    [
      "error UNMATCHED_SELECTOR Deployment/shop/web: spec.selector: app=wep does not select the pods of the template, which have app=web. Make them the same.",
    ],
  ],
  [
    "objects in a list",
    { apiVersion: "v1", kind: "List", items: [object("v1", "ConfigMap", { dta: {} })] },
    ["error UNKNOWN_FIELD ConfigMap/a: dta: Kubernetes 1.36 has no such field. Did you mean data?"],
  ],
])("%s", ([, given, problems]) => {
  expect(found(given)).toEqual(problems);
});

test("values of Secrets are not shown", () => {
  const secret = object("v1", "Secret", { stringData: { pin: 4711 } });
  expect(found(secret)).toEqual(['error INVALID_FIELD Secret/a: stringData["pin"]: must be a string, not a number.']);
});

describe("the selector of a Service", () => {
  const service = (selector: JsonObject): JsonObject =>
    object("v1", "Service", { metadata: { name: "a", namespace: "shop" }, spec: { selector } });

  test("that selects none of the pods in its namespace is in doubt", () => {
    expect(found(service({ app: "shop" }), deployment({}))).toEqual([
      "warning UNMATCHED_SELECTOR Service/shop/a: spec.selector: app=shop selects none of the pods here. Those of Deployment/shop/web have app=web.",
    ]);
    expect(found(service({ app: "web" }), deployment({}))).toEqual([]);
  });

  test("may select pods that somebody else makes", () => {
    const database = object("example.com/v1", "Database", { metadata: { name: "db", namespace: "shop" } });
    expect(found(service({ app: "db" }))).toEqual([]);
    expect(found(service({ app: "db" }), deployment({}), database)).toEqual([]);
  });

  test("may select the cluster's own pods in kube-system, but not miss a pod of the input by one label", () => {
    const inSystem = (selector: JsonObject) =>
      [service(selector), deployment({})].map((each) => ({
        ...each,
        metadata: { name: "a", namespace: "kube-system" },
      }));
    expect(found(...inSystem({ "k8s-app": "kube-dns" }))).toEqual([]);
    expect(found(...inSystem({ app: "web", tier: "front" }))).toEqual([expect.stringContaining("UNMATCHED_SELECTOR")]);
  });
});

describe("a custom kind", () => {
  const definition = object("apiextensions.k8s.io/v1", "CustomResourceDefinition", {
    spec: {
      group: "example.com",
      scope: "Cluster",
      names: { kind: "Widget", plural: "widgets" },
      versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }],
    },
  });

  test.for([
    ["example.com/v1", "Widget", []],
    [
      "example.com/v2",
      "Widget",
      ["Widget/a: apiVersion: the definition of Widget does not serve example.com/v2. Write example.com/v1."],
    ],
    [
      "example.com/v1",
      "Wigdet",
      ["Wigdet/a: kind: no definition was found for Wigdet in example.com. Did you mean Widget?"],
    ],
  ] as const)("%s %s is compared with its definition, wherever that stands", ([apiVersion, kind, problems]) => {
    const widget = object(apiVersion, kind);
    const texts = (objects: readonly JsonObject[], beside: readonly JsonObject[]): string[] =>
      checkObjects(objects, { findDefinitions: () => beside }).map(formatObjectProblem);
    expect(texts([widget, definition], [])).toEqual(problems);
    expect(texts([widget], [definition])).toEqual(problems);
  });

  test("is looked at by whoever reads its schema, and its metadata like that of any other", () => {
    const readSchema = () => () => ({
      unknown: ["spec.colr"],
      errors: [
        {
          type: "FieldValueTypeInvalid",
          field: "spec.size",
          value: "string",
          detail: 'spec.size in body must be of type integer: "string"',
        } as const,
      ],
    });
    const widget = object("example.com/v1", "Widget", { metadata: { name: "a", lables: {} } });
    expect(checkObjects([definition, widget], { readSchema }).map(formatObjectProblem)).toEqual([
      "Widget/a: metadata.lables: Kubernetes 1.36 has no such field. Did you mean labels?",
      "Widget/a: spec.colr: there is no such field.",
      "Widget/a: spec.size: must be of type integer, not string.",
    ]);
  });
});

test("what differs from a sound object in harmless ways is not looked at again", () => {
  const looked: unknown[] = [];
  const checker = new ObjectChecker({
    findErrors: (object) => {
      looked.push(object.metadata);
      return [];
    },
  });
  const add = (name: string, image = `registry/${name}`): void => {
    const value = deployment({ template: { ...pod, spec: { containers: [{ name, image }] } } }, { metadata: { name } });
    checker.addWritten({ value });
  };
  for (const name of ["one", "two", "Upper", "longer"]) add(name);
  add("ten", " registry/one");
  expect(checker.finish()).toEqual([]);
  expect(looked).toEqual([{ name: "one" }, { name: "Upper" }, { name: "ten" }]);
});

test("a Service finds the pods of a workload that was not validated again", () => {
  const checker = new ObjectChecker();
  const workloads = ["one", "two"].map((name) => {
    const labels = { app: name };
    return deployment(
      { selector: { matchLabels: labels }, template: { ...pod, metadata: { labels } } },
      { metadata: { name } },
    );
  });
  const services = ["two", "ten"].map((app) => object("v1", "Service", { spec: { selector: { app } } }));
  for (const value of [...workloads, ...services]) checker.addWritten({ value });
  expect(checker.finish()).toMatchObject([{ code: "UNMATCHED_SELECTOR", index: 3 }]);
});

test("a value that was typed into a key of a Secret is not reported", () => {
  const secrets = [{ "pin:hunter2": null }, { stringData: { "pin:hunter2": 1 } }, { data: { "pin:hunter2": null } }];
  const problems = checkObjects(
    secrets.map((members) => object("v1", "Secret", members)),
    { findErrors: () => [{ type: "FieldValueInvalid", field: "data[pin:hunter2]", value: "pin:hunter2" }] },
  );
  expect(problems.map(({ field }) => field)).toEqual(Array(4).fill(expect.stringContaining("pin:***")));
  expect(JSON.stringify(problems)).not.toContain("hunter2");
});
