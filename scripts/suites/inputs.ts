/** All that the result of a check depends on, as one digest. A pass counts for as long as that digest stays the same. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { globSync } from "tinyglobby";
import { testDataFolder } from "../../tests/support/test-data.ts";
import { byCodeUnit } from "../setup.mjs";
import { createVersions, type Versions } from "./programs.ts";
import { isPage } from "./references.ts";
import { type Check, findFiles } from "./suite.ts";
import { digest, WorkingTree } from "./working-tree.ts";

/** These only say where something is, or choose among checks. What they lead to is among the inputs. */
const notSettings = /^SLIPWAY_(?:CASES|CACHE_HOME|TEST_DATA|PODS_CONTEXT)$/;
const settingName = /^(?:SLIPWAY_\w+|NODE_OPTIONS|TZ)$/;

interface OnDisk {
  readonly digest: string;
  /** It differs after any edit, even one that has been taken back. */
  readonly stamp: string;
}

export class Inputs {
  readonly #tree: WorkingTree;
  readonly #versionsOf: Versions;
  /** By the entries of a check, because the cases of a suite share theirs. */
  readonly #files = new Map<string, OnDisk>();
  #testData: string | undefined;

  constructor(tree: WorkingTree = new WorkingTree(), versionsOf: Versions = createVersions()) {
    this.#versionsOf = versionsOf;
    this.#tree = tree;
  }

  digestOf(check: Check): string {
    const { tag, commands, env, needs = [] } = check.suite;
    const variables = Object.entries({ ...process.env, ...env })
      .filter(([name]) => (settingName.test(name) && !notSettings.test(name)) || name in (env ?? {}))
      .sort(([a], [b]) => a.localeCompare(b));
    const usesContext = needs.includes("pods") && !needs.includes("own-node");
    const context = (usesContext && process.env.SLIPWAY_PODS_CONTEXT) || undefined;
    const settings = { name: check.name, tag, commands, needs, variables, context };
    return digest(JSON.stringify([this.#onDisk(check).digest, settings, this.#versionsOf(needs, context)]));
  }

  /** Stays the same for as long as nobody edits a file of the check. */
  stampOf(check: Check): string {
    return JSON.stringify(this.#onDisk(check));
  }

  #onDisk({ suite: { commands, reads }, files }: Check): OnDisk {
    const key = JSON.stringify([commands !== undefined, reads, files]);
    const known = this.#files.get(key);
    if (known !== undefined) return known;
    const readsAll = commands !== undefined && reads === undefined;
    const paths = readsAll ? new Set(this.#tree.paths) : this.#tree.reachedFrom([...files, ...findFiles(reads ?? [])]);
    const usesData = commands === undefined && paths.has("tests/support/test-data.ts");
    // A plain test that reads a page may check that what the page names is there.
    const checksNames = [...paths].some(isPage) && [...paths].some((path) => path.endsWith(".test.ts"));
    const others = [usesData && this.#digestTestData(), checksNames && digest(this.#tree.paths.join())];
    const found = { digest: [this.#tree.digestWith(paths), ...others].join(), stamp: this.#tree.stampWith(paths) };
    this.#files.set(key, found);
    return found;
  }

  #digestTestData(): string {
    const cwd = testDataFolder();
    const describe = (path: string): string => `${path} ${digest(readFileSync(join(cwd, path)))}`;
    this.#testData ??= digest(globSync("**", { cwd, dot: true }).sort(byCodeUnit).map(describe).join("\n"));
    return this.#testData;
  }
}
