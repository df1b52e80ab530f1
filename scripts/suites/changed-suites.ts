import { changedSince, isClean } from "./commit.ts";
import { readPasses } from "./passes.ts";
import { findFiles, type Suite, testFile } from "./suite.ts";

/**
 * Returns the suites whose packages or test files have changed since their last pass at a commit that this clone has.
 * A suite without such a pass is compared with the release.
 */
export function findChanged(suites: readonly Suite[], release: string): Suite[] {
  return suites.filter((suite) => {
    const commits = readPasses(suite).map(({ commit }) => commit);
    for (const commit of [...commits.filter(isClean), release]) {
      const changed = changedSince(commit);
      if (changed !== undefined) return touches(changed, suite);
    }
    return true;
  });
}

function touches(changed: readonly string[], { files = [], packages = [] }: Suite): boolean {
  const own = new Set(findFiles(files));
  const isInPackages = (file: string): boolean => packages.some((name) => file.startsWith(`packages/${name}/`));
  return changed.some((file) => own.has(file) || (isInPackages(file) && !testFile.test(file)));
}
