/** The files of the repository at one moment, and which of them count for which test. */
import { createHash } from "node:crypto";
import { lstatSync, readFileSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import { byCodeUnit, root } from "../setup.mjs";
import { listFiles } from "./commit.ts";
import { isPage, References } from "./references.ts";
import { testFile } from "./suite.ts";

export const digest = (content: string | Buffer): string => createHash("sha256").update(content).digest("hex");

/** What `slipway init` copies is a part of the product, with its pages and tests. */
const starters = "packages/cli/examples/";
/** A check's own row is among its settings, and the times only decide when it runs. */
const plans = /^scripts\/suites\/(?:table\.ts|times\.json)$/;

/** Whether a file may count only for the tests that reach it. Any other file counts for all. */
function mayBeOwn(path: string): boolean {
  if (path.startsWith(starters) || path === "tests/package.json") return false;
  return path.startsWith("tests/") || testFile.test(path) || isPage(path) || plans.test(path);
}

export class WorkingTree {
  readonly references: References;
  /** The digest of each file's content and mode. */
  readonly #digests = new Map<string, string>();
  /** When each file was last written. Unlike its content, that shows an edit that has been taken back. */
  readonly #stamps = new Map<string, string>();
  readonly #common: ReadonlySet<string>;
  readonly #commonDigest: string;

  /** @param deleted paths that tests may still name */
  constructor(folder: string = root, deleted: readonly string[] = []) {
    const contents = new Map<string, Buffer>();
    for (const path of listFiles()) {
      const stats = lstatSync(join(folder, path), { throwIfNoEntry: false });
      if (stats === undefined || stats.isDirectory()) continue;
      const file = join(folder, path);
      const content = stats.isSymbolicLink() ? readlinkSync(file, "buffer") : readFileSync(file);
      contents.set(path, content);
      this.#stamps.set(path, `${stats.mtimeMs}`);
      this.#digests.set(path, `${stats.mode & 0o100} ${digest(content)}`);
    }
    this.references = new References(
      [...new Set([...this.paths, ...deleted])],
      (path) => contents.get(path)?.toString() ?? "",
    );
    // The runner's own tests reach nearly everything through the table of suites, which says nothing about who else reads a file.
    const known = this.reachedFrom(this.paths.filter((path) => testFile.test(path) && !path.startsWith("scripts/")));
    // Vitest's settings name the modules that it loads before every test.
    const loaded = this.reachedFrom(
      this.references.spelledOutIn("vitest.config.ts").filter((path) => !testFile.test(path)),
    );
    const isCommon = (path: string): boolean => {
      if (!mayBeOwn(path)) return true;
      if (testFile.test(path) || isPage(path) || plans.test(path)) return false;
      return loaded.has(path) || !known.has(path);
    };
    this.#common = new Set(this.paths.filter(isCommon));
    this.#commonDigest = this.#digestAll([...this.#common]);
  }

  get paths(): string[] {
    return [...this.#digests.keys()];
  }

  /** Returns these tests with their imports, fixtures and pages. */
  reachedFrom(entries: readonly string[]): Set<string> {
    return this.references.reachedFrom(entries, mayBeOwn);
  }

  /** Returns a digest of the files that count for every test, and of these besides. */
  digestWith(paths: Iterable<string>): string {
    return digest(this.#commonDigest + this.#digestAll([...paths].filter((path) => !this.#common.has(path))));
  }

  /** Changes whenever a file that {@link digestWith} covers is written. */
  stampWith(paths: Iterable<string>): string {
    return digest([...this.#common, ...paths].map((path) => this.#stamps.get(path)).join());
  }

  #digestAll(paths: readonly string[]): string {
    return digest(JSON.stringify(paths.toSorted(byCodeUnit).map((path) => [path, this.#digests.get(path)])));
  }
}
