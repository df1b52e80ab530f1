import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import type { Compiled } from "@slipway/objects";
import { createFieldLocator } from "@slipway/objects/yaml";
import type { Diagnostic } from "../output/diagnostics.ts";

type Place = Pick<Diagnostic, "file" | "line" | "column">;

/** Finds where the fields of objects were written. A file is parsed for positions only if it has a problem. */
export class Places {
  readonly #compiled: readonly Compiled[];
  readonly #manifests: ReadonlyMap<string, string>;
  readonly #cwd: string;
  readonly #locators = new Map<string, ReturnType<typeof createFieldLocator>>();
  readonly #programs = new Map<string, readonly string[]>();

  /** @param manifests the text of each manifest, by the file in the locations of its objects */
  constructor(compiled: readonly Compiled[], manifests: ReadonlyMap<string, string>, cwd: string) {
    this.#compiled = compiled;
    this.#manifests = manifests;
    this.#cwd = cwd;
  }

  /** In a manifest, the field's key. In a program, the statement that makes the object. */
  of(index: number, field: string): Place {
    const { location, component = "" } = this.#compiled[index] ?? {};
    if (location === undefined) return { file: component, line: 1, column: 1 };
    const { file, line } = location;
    const text = this.#manifests.get(file);
    if (text === undefined) return { file, line, column: Math.max(this.#lineOf(file, line).search(/\S/), 0) + 1 };
    const locate = this.#locators.get(file) ?? createFieldLocator(text);
    this.#locators.set(file, locate);
    // The objects of a List share the line of their document.
    let first = index;
    while (this.#compiled[first - 1]?.location?.line === line && this.#compiled[first - 1]?.location?.file === file)
      first -= 1;
    const unquoted = field.replace(/\["((?:[^"\\]|\\.)*)"\]/g, "[$1]");
    return { file, ...locate({ line, item: index - first, field: unquoted }) };
  }

  #lineOf(file: string, line: number): string {
    if (!this.#programs.has(file)) {
      try {
        this.#programs.set(file, readFileSync(resolve(this.#cwd, file), "utf8").split("\n"));
      } catch {
        this.#programs.set(file, []); // a tool has named a file that is not on disk, such as one in an archive
      }
    }
    return this.#programs.get(file)?.[line - 1] ?? "";
  }
}
