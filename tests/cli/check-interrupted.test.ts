import { main } from "@slipway/cli";
import { expect, test } from "vitest";
import { streams } from "../support/dev-run.ts";
import { kindFolder } from "../support/kind-folder.ts";

const folder = kindFolder();
// Validating this object prints a warning, because its kind has no definition.
folder.write("manifests/a.yaml", "{ apiVersion: acme.example/v1, kind: Other, metadata: { name: a } }");
folder.kind("kinds/thing.ts", "", 'import "./missing.ts";');

test.for(["manifests", "manifests/a.yaml", "kinds"])("after Ctrl-C, check does not go on with %s", async (input) => {
  const { host, interrupt, stdout, stderr } = streams(folder.path);
  interrupt.abort();
  expect(await main(["check", input], host)).toBe(130);
  expect(stdout() + stderr()).toBe("");
});

test("check gives no verdict after a Ctrl-C that waited for the event loop during the validation", async () => {
  const { host, interrupt, stdout } = streams(folder.path);
  const stderr = { write: () => void setImmediate(() => interrupt.abort()) };
  expect(await main(["check", "manifests"], { ...host, stderr })).toBe(130);
  expect(stdout()).toBe("");
});
