/** The first promise: a program that was written against a release keeps working, and compiling. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { isChosen } from "../../support/cases.ts";
import { ensureCheckout, releases, releasesWithKinds, thisCheckout } from "../releases.ts";
import { expectCommandsKept } from "./commands.ts";
import { subpathsOf } from "./entries.ts";
import { compareExports } from "./exports.ts";
import { compareCompiling, snippetsOf, starterOf } from "./programs.ts";

const accepted = readFileSync(join(import.meta.dirname, "accepted.txt"), "utf8").split("\n");

/** Only programs can tell whether these generic types are kept. The starter and the snippets use them. */
const judgedByPrograms = ["@slipway/kinds defineKind"];

describe.for(releases.filter(isChosen))("%s", (commit) => {
  test("its exports keep their types", async () => {
    const release = await ensureCheckout(commit);
    const { compared, incomparable, breaks } = compareExports(release, thisCheckout);
    const excused = releasesWithKinds.includes(commit) ? [] : accepted;
    expect([...breaks].filter(([id, reason]) => reason === "It is gone." || !excused.includes(id))).toEqual([]);
    expect(incomparable.filter((id) => !judgedByPrograms.includes(id))).toEqual([]);
    expect(compared).toContain("@slipway/core Chart");
    expect(subpathsOf(thisCheckout)).toEqual(expect.arrayContaining(subpathsOf(release)));
  });

  test("its starter and snippets compile", async () => {
    const release = await ensureCheckout(commit);
    const [starter, snippets] = [starterOf(release), snippetsOf(release)];
    const { before, breaks } = compareCompiling({ ...starter, ...snippets }, release, thisCheckout);
    expect(breaks).toEqual([]);
    expect("starter/web-app.ts" in starter).toBe(releasesWithKinds.includes(commit));
    expect(before.filter(({ file }) => file in starter)).toEqual([]);
    expect(Object.keys(snippets).filter((name) => before.every(({ file }) => file !== name))).not.toEqual([]);
  });

  test("its commands keep their flags, choices and defaults", async () => {
    expect(await expectCommandsKept(await ensureCheckout(commit), thisCheckout)).toContain("slipway dev --port");
  });
});
