import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Creates a temporary folder and returns its path: `<tmp>/<prefix>XXXXXX`. */
export function createTemporaryFolder(prefix: string): string {
  return mkdtempSync(join(tmpdir(), prefix));
}

/** Calls `use` with a new temporary folder, and removes it afterwards even if `use` throws. */
export function withTemporaryFolder<Result>(prefix: string, use: (folder: string) => Result): Result {
  const folder = createTemporaryFolder(prefix);
  try {
    return use(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
