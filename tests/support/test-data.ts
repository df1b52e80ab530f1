/**
 * Other projects' manifests, definitions and test suites are not part of the repository. Tests read them from the folder that
 * `SLIPWAY_TEST_DATA` names, by default `../shared/data` beside the checkout. tests/README.md lists what it holds.
 */
import { existsSync, readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import type { TestContext } from "vitest";

export function testDataFolder(): string {
  return resolve(process.env.SLIPWAY_TEST_DATA || fileURLToPath(new URL("../../../shared/data", import.meta.url)));
}

const folder = testDataFolder();

/** The place of a file or folder of the test data; `undefined` if it is not there. */
export function locateTestData(path: string): string | undefined {
  return existsSync(join(folder, path)) ? join(folder, path) : undefined;
}

/** What to say when something is skipped for lack of `path`. */
export function describeMissingData(path: string): string {
  return `${join(folder, path)} is not there. Set SLIPWAY_TEST_DATA to a folder that contains ${path}.`;
}

/** The place of a file or folder of the test data. Skips the test if it is not there. */
export function findTestData(path: string, { skip }: Pick<TestContext, "skip">): string {
  return locateTestData(path) ?? skip(describeMissingData(path));
}

/** The YAML files at any depth in a folder of the test data, by name; none if it is not there. */
export function listTestData(path: string): string[] {
  if (locateTestData(path) === undefined) return [];
  return readdirSync(join(folder, path), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".yaml"))
    .sort()
    .map((name) => join(folder, path, name));
}

/** The files that define the kinds of cert-manager, Gateway API, the Prometheus operator and Flux's source-controller. */
export function listPublicDefinitions(): string[] {
  return [...listTestData("crds-public"), ...listTestData("crds").filter((file) => /\/source\.[^/]*$/.test(file))];
}
