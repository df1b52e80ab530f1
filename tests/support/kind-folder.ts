import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { afterAll } from "vitest";

const cache = resolve(import.meta.dirname, "../../node_modules/.cache");

export interface KindFolder {
  readonly path: string;
  /** Returns the file's path. */
  write(name: string, text: string): string;
  /** Writes a module of the kind Thing. `members` is its line 5, and `head` its line 3. */
  kind(name: string, members: string, head?: string): string;
  /** Like `kind`, in a file `PREFIX-N.ts`. The same text gets the same file again, so that it is built only once. */
  numberedKind(prefix: string, members: string, head?: string): string;
}

/** A folder that finds the repository's packages, and is removed after the file's tests. */
export function kindFolder(): KindFolder {
  mkdirSync(cache, { recursive: true });
  const path = mkdtempSync(join(cache, "kinds-"));
  afterAll(() => rmSync(path, { recursive: true, force: true }));
  const write = (name: string, text: string): string => {
    mkdirSync(dirname(join(path, name)), { recursive: true });
    writeFileSync(join(path, name), text);
    return join(path, name);
  };
  const kind = (name: string, members: string, head = ""): string =>
    write(
      name,
      `import { defineKind } from "slipway/kinds";
import { ApiObject, Helm, Include, Lazy, Yaml } from "slipway/core";
${head}
export default defineKind({ ...{ apiVersion: "acme.example/v1", kind: "Thing", creates: ["configmaps"] }, ...{ "spec" : { type: "object" }, render() {} },
${members}
});
`,
    );
  const numbered = new Map<string, string>();
  const numberedKind = (prefix: string, members: string, head = ""): string => {
    const key = JSON.stringify([prefix, members, head]);
    const name = numbered.get(key) ?? `${prefix}-${numbered.size}.ts`;
    numbered.set(key, name);
    // A folder that several test files share is removed after the first of them.
    return existsSync(join(path, name)) ? join(path, name) : kind(name, members, head);
  };
  return { path, write, kind, numberedKind };
}
