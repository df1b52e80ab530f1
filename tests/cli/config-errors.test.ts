import { main } from "@slipway/cli";
import { expect, test } from "vitest";
import { streams } from "../support/dev-run.ts";
import { kindFolder } from "../support/kind-folder.ts";

const folder = kindFolder();
const port = { type: "object", required: ["port"], properties: { port: { type: "integer", maximum: 65_535 } } };
const properties = {
  domain: { type: "string" },
  ports: { type: "array", items: port },
  labels: { type: "object", additionalProperties: { type: "string" } },
};
folder.kind("thing.ts", `config: ${JSON.stringify({ type: "object", properties })},`);

test.for([
  ["# staging\n\ndomain: 5\n", /staging\.yaml:3:1: config\.domain: .* the schema at thing\.ts:5\./],
  ["ports:\n  - port: 1\n  - port: 70000\n", "staging.yaml:3:5: config.ports[1].port: Invalid value"],
  ["ports:\n  - port: 1\n  - {}\n", "staging.yaml:3:5: config.ports[1].port: Required value"],
  ["ports:\n  - port: 1\n    prot: 2\n", "staging.yaml:3:5: config.ports[0].prot: unknown field"],
  ["labels:\n  a: b\n  example.com/team: 1\n", "staging.yaml:3:3: config.labels"],
  ["labels: {}\ndomian: a\n", "staging.yaml:2:1: config.domian: unknown field"],
  ["\ufeff---\r\n---\r\nlabels: {}\r\ndomain: 5\r\n", "staging.yaml:4:1: config.domain"],
  ["labels: {}\rdomain: 5\r", "staging.yaml:2:1: config.domain"],
  ['{\n  "domain": 5\n}', "staging.yaml:2:3: config.domain"],
] as const)("the mistake in the config %j is reported at its line", async ([text, message]) => {
  folder.write("staging.yaml", text);
  const { host, stderr } = streams(folder.path);
  expect(await main(["check", "thing.ts", "--config", "staging.yaml"], host)).toBe(1);
  expect(stderr()).toMatch(message);
});

test.for([
  ["domian", "staging.yaml:1:1: config.domian: unknown field. Did you mean domain?"],
  ["hostname", "does not declare: hostname"],
] as const)("%s in place of a required key is named", async ([key, message]) => {
  folder.kind("strict/thing.ts", `config: ${JSON.stringify({ type: "object", required: ["domain"], properties })},`);
  folder.write("staging.yaml", `${key}: a\n`);
  const { host, stderr } = streams(folder.path);
  expect(await main(["check", "strict/thing.ts", "--config", "staging.yaml"], host)).toBe(1);
  expect(stderr()).toContain(message);
});
