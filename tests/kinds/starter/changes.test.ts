/** The changes that tests/pods/releases.pods.ts releases are edits of the starter's text, which a change to the starter can outdate. */
import { expect, test } from "vitest";
import { Project } from "../../pods/releases/project.ts";
import { badRows, blindRows, canaryRows, harmlessSeries, timedRows } from "../../pods/releases/rows.ts";
import { canaryAndTenants } from "../../pods/releases/tenants.ts";
import { kindFolder } from "../../support/kind-folder.ts";

const folder = kindFolder();
const alone = [...badRows, ...blindRows, ...timedRows, ...canaryRows].map((row) => [row[0], [row]] as const);

test.for([...alone, ...harmlessSeries])("%s finds the text that it replaces", ([id, rows]) => {
  const project = new Project(id, {
    folder: folder.path,
    tenants: canaryAndTenants,
    prometheusUrl: "http://prometheus",
  });
  expect(() => {
    for (const [index, [, change]] of rows.entries()) {
      if (index === 0) project.write(change, "test");
      project.change(change);
    }
  }).not.toThrow();
});
