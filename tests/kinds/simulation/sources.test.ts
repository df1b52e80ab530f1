/** The checks judge from outside: they quote the manual for each exception, and use none of the product's logic. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { knownReleaseFaults } from "../scheduler/verified-cases.ts";
import { knownFaults } from "./known-faults.ts";
import { documented } from "./view.ts";

const read = (...path: string[]) => readFileSync(join(import.meta.dirname, ...path), "utf8");
const files = readdirSync(import.meta.dirname).filter((name) => /(?<!\.test)\.ts$/.test(name));

/** Without line breaks, and with only the text of each link. */
const pageOf = (path: string) =>
  read("../../../docs", path)
    .replace(/\[([^\]]*)\]\([^)]*\)/g, "$1")
    .replace(/\s+/g, " ");

test("each sentence that a check quotes is on its page of the manual", () => {
  const judges = readdirSync(join(import.meta.dirname, "../scheduler/judge")).map(
    (name) => `../scheduler/judge/${name}`,
  );
  const comments = [...files, ...judges].flatMap((file) => read(file).match(/(?<=\/\/ )\S+\.md\b.*/g) ?? []);
  const unfounded = comments.filter((comment) => {
    const [, page, sentence] = /^(\S+): "(.+)"$/.exec(comment) ?? [];
    return page === undefined || sentence === undefined || !pageOf(page).includes(sentence);
  });
  expect(comments.length).toBeGreaterThan(50);
  expect(unfounded).toEqual([]);
});

test("each known fault has a way out and a written history", () => {
  const faults = read("../../../docs/known-faults.md").split("\n## ").slice(1);
  expect(faults.map((text) => text.split("\n", 1).join())).toEqual(
    Object.keys({ ...knownFaults, ...knownReleaseFaults }),
  );
  expect(faults.filter((text) => !text.includes("**Way out:**"))).toEqual([]);
});

test("only the files that run the product import its logic", () => {
  const importsLogic = (file: string) =>
    [...read(file).matchAll(/import (?!type )([^;]*) from "([^"]*)"/g)].some(
      ([, names, from = ""]) =>
        /^@slipway\/(kinds|objects\/facts)|\/packages\/kinds\//.test(from) && names !== "{ kindsNamespace }",
    );
  const running = ["actions.ts", "faults.ts", "kind.ts", "load.ts", "operator.ts", "renderer.ts", "world.ts"];
  expect(files.filter(importsLogic).sort()).toEqual(running);
});

test("the view hides the controller's own notes", () => {
  const metadata = { name: "a", annotations: { "slipway/record": "hidden", "slipway/paused": "true" } };
  const rollout = { wave: ["hidden"], tried: { key: "hidden" }, gate: { reason: "Proof", kind: "hidden" } };
  const shown = JSON.stringify([
    documented({ apiVersion: "kinds.slipway/v1alpha1", kind: "KindDefinition", metadata, status: { rollout } }),
    documented({ apiVersion: "acme.example/v1", kind: "App", metadata, status: { children: [{ prune: "hidden" }] } }),
  ]);
  expect(shown).toMatch(/"slipway\/paused":"true".*"reason":"Proof"/);
  expect(shown).not.toContain("hidden");
});
