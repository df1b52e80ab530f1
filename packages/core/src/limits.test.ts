import { expect, test } from "vitest";
import { ApiObject, App, Chart, Helm } from "./index.ts";

function nested(levels: number, app = new App()): App {
  let spec = {};
  for (let level = 2; level < levels; level += 1) spec = { a: spec };
  new ApiObject(new Chart(app, "shop"), "deep", { apiVersion: "example.com/v1", kind: "Deep", spec });
  return app;
}

test("an object may nest 512 levels deep", () => {
  expect(nested(512).synthYaml()).toContain("a: {}");
});

test.for([520, 100_000])("an object of %i levels is refused with its path", (levels) => {
  const message = /'shop\/deep'.*it nests deeper than 512 levels/;
  expect(() => nested(levels).synthYaml()).toThrow(message);
  expect(() => nested(levels, new App({ resolvers: [{ resolve() {} }] })).synthYaml()).toThrow(message);
});

test.for([{ releaseName: "--debug" }, { chart: "--debug" }])("%o does not become a flag of helm", (props) => {
  const render = () => new Helm(new Chart(new App(), "shop"), "db", { chart: "./db", ...props });
  expect(render).toThrow('"--debug" starts with "-", so helm would take it for a flag.');
});
