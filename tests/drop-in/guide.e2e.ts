import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { blocksOf, firstBlockOf, readGuide } from "../support/guide-blocks.ts";
import { createProject, dropIn, type Project, pack, peers, run, writeFiles } from "./project.ts";

const guide = readGuide("coming-from-cdk8s.md");
const steps = blocksOf(guide, "bash");

let project: Project;
/** What is asked of the registry in the guide, and which packed file stands for it here: no test reaches the internet. */
let packed: Readonly<Record<string, string>>;

beforeAll(async () => {
  project = await createProject({});
  const store = join(project.path, "store");
  await writeFiles(store, { ".keep": "" });
  await pack(dropIn, store);
  packed = {
    "2.70.106": `file:${await pack(join(peers, "cdk8s"), store)}`,
    "10.8.1": `file:${await pack(join(peers, "constructs"), store)}`,
  };
  const manifest = Object.entries(packed).reduce(
    (text, [asked, file]) => {
      return text.replace(`"${asked}"`, JSON.stringify(file));
    },
    firstBlockOf(guide, "json"),
  );
  await writeFiles(project.path, { "main.js": firstBlockOf(guide, "js"), "package.json": manifest });
});
afterAll(() => project[Symbol.asyncDispose]());

test("the guide has its steps", () => {
  expect(steps.map(({ text }) => text.split("\n")[0])).toEqual([
    "npm install",
    "cp ~/slipway-packages/slipway-cdk8s-2.70.106.tgz .",
    "node main.js",
    "cat > twice.js <<'END'",
    "npm install cdk8s@2.70.106",
  ]);
});

test.for(steps)("$title", async ({ text, printed }) => {
  const here = text
    .replaceAll("~/slipway-packages", "store")
    .replaceAll(/(npm install cdk8s@)(\d\S+)/g, (_, start: string, asked: string) => `${start}${packed[asked]}`)
    .replaceAll("npm install", "npm install --offline --no-audit --no-fund --silent");
  const { code, stdout, stderr } = await run("bash", ["-e", "-c", here], project.path);
  expect(code, stderr).toBe(0);
  if (printed !== undefined) expect(stdout).toBe(printed);
});
