import { test } from "vitest";
import { findProgram } from "../support/find-program.ts";
import { kindFolder } from "../support/kind-folder.ts";
import { ExampleCopy, exampleNames } from "./example-copy.ts";

const [forPages, forTests] = [kindFolder(), kindFolder()];

test.runIf(findProgram("kubectl")).for(exampleNames)("the page of %s works on slipway dev (needs kubectl)", (name) =>
  new ExampleCopy(name, forPages.path).followPage(),
);

test.for(exampleNames)("the tests in %s pass", async (name) => {
  const example = new ExampleCopy(name, forTests.path);
  await example.run("slipway import\n[ ! -f crd.yaml ] || slipway import crd.yaml");
  await example.run("for file in *.test.mjs; do node $file; done");
});
