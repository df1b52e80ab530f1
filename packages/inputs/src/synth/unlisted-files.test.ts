import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { LIST_FILE } from "./output-folder.ts";
import { describeLeftovers } from "./unlisted-files.ts";

const text = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n";
const many = ["a", "b", "c", "d", "e/ConfigMap.e"].map((name) => `${name}.k8s.yaml`);

test.for([
  { rule: "every one, also in folders", made: "web.k8s.yaml", there: [...many, "web.k8s.yaml"], named: many },
  { rule: "after a change of format", made: "web.k8s.json", there: ["web.k8s.yaml"], named: ["web.k8s.yaml"] },
  { rule: "with the App's own extension", made: "web.yml", there: ["old.yml", "own.yaml"], named: ["old.yml"] },
  { rule: "not a hand-written file", made: "web.k8s.yaml", there: ["sealed.yaml", "README.md"], named: [] },
  { rule: "not in a later run", made: "web.k8s.yaml", there: ["old.k8s.yaml", LIST_FILE], named: [] },
])("what cdk8s has left is named: $rule", ({ made, there, named }) => {
  const cwd = mkdtempSync(join(tmpdir(), "slipway-leftovers-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const folder = join(cwd, "dist");
  for (const name of there) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const warning = describeLeftovers(folder, [{ name: made, text }], cwd) ?? "";
  expect(there.filter((name) => warning.includes(join("dist", name)))).toEqual(named);
});
