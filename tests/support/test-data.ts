import { existsSync } from "node:fs";
import { resolve } from "node:path";
import type { TestContext } from "vitest";

/**
 * Finds a file or folder of other projects' data, which the repository does not contain, below the folder that
 * `SLIPWAY_TEST_DATA` names. Skips the test if it is not there.
 */
export function findTestData(path: string, { skip }: Pick<TestContext, "skip">): string {
  const folder = process.env.SLIPWAY_TEST_DATA;
  if (folder === undefined || !existsSync(resolve(folder, path))) {
    return skip(`Set SLIPWAY_TEST_DATA to a folder that contains ${path}.`);
  }
  return resolve(folder, path);
}
