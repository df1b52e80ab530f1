import { Construct } from "constructs";
import { expect, test } from "vitest";
import { ApiObject, App, Chart } from "./index.ts";

const object = (scope: Construct, id: string, annotations = {}): ApiObject =>
  new ApiObject(scope, id, { apiVersion: "v1", kind: "ConfigMap", metadata: { annotations } });
const dependenciesIn = (app: App): Record<string, unknown> =>
  Object.fromEntries(
    app.compile().map(({ component, dependsOn }) => [component, dependsOn?.map((each) => each.component)]),
  );

test("everything in a construct depends on everything in its dependencies, including nested charts", () => {
  const app = new App();
  const [base, shop] = [new Chart(app, "base"), new Chart(app, "shop")];
  object(base, "a");
  object(new Chart(base, "nested"), "b");
  const job = object(shop, "job");
  const group = new Construct(shop, "group");
  object(group, "web");
  group.node.addDependency(job);
  shop.addDependency(base);
  expect(dependenciesIn(app)).toEqual({ a: undefined, b: undefined, job: ["b", "a"], "group/web": ["b", "a", "job"] });
});

test("the nested charts that a chart depends on do not wait for each other", () => {
  const app = new App();
  const chart = new Chart(app, "chart");
  object(chart, "own");
  for (const id of ["a", "b"]) chart.addDependency(object(new Chart(chart, id), id).chart);
  expect(dependenciesIn(app)).toEqual({ a: undefined, b: undefined, own: ["a", "b"] });
});

test("a dependency between large charts is not repeated for each object", () => {
  const app = new App();
  const [first, second] = [new Chart(app, "first"), new Chart(app, "second")];
  for (let index = 0; index < 100; index += 1) {
    object(first, `a${index}`);
    object(second, `b${index}`).addDependency(object(second, `c${index}`));
  }
  second.addDependency(first);
  expect([...new Set(app.compile().map(({ dependsOn }) => dependsOn ?? []))].flat()).toHaveLength(200);
});

test("hooks are set aside", () => {
  const app = new App();
  const chart = new Chart(app, "chart");
  object(chart, "a").addDependency(object(chart, "hook", { "helm.sh/hook": "pre-install" }));
  expect(app.compile()).toMatchObject([{ component: "a", hooks: [{ component: "hook" }] }]);
});
