/** For the runner's own tests: a small repository that git takes for the real one, and an empty record of passes. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { onTestFinished, vi } from "vitest";
import { Inputs } from "./inputs.ts";
import { WorkingTree } from "./working-tree.ts";

export class ScratchRepository {
  readonly folder: string = mkdtempSync(join(tmpdir(), "slipway-repository-"));
  readonly path: string = join(this.folder, "tree");

  /** It lasts until the test ends. */
  constructor(files: Readonly<Record<string, string>>) {
    onTestFinished(() => {
      vi.unstubAllEnvs();
      rmSync(this.folder, { recursive: true });
    });
    vi.stubEnv("XDG_STATE_HOME", this.folder).stubEnv("SLIPWAY_PODS_CONTEXT", "");
    vi.stubEnv("GIT_DIR", join(this.folder, "git")).stubEnv("GIT_WORK_TREE", this.path);
    vi.stubEnv("GIT_INDEX_FILE", undefined).stubEnv("SLIPWAY_TEST_DATA", join(this.folder, "data"));
    for (const [path, text] of Object.entries(files)) this.append(path, text);
    this.git("init");
    this.commit();
  }

  readonly readTree = (): WorkingTree => new WorkingTree(this.path);
  readonly readInputs = (): Inputs => new Inputs(this.readTree(), () => ["the same programs"]);

  git(...args: readonly string[]): void {
    execFileSync("git", ["-c", "user.name=test", "-c", "user.email=test@example.com", ...args], { stdio: "pipe" });
  }

  append(path: string, text = "// more\n"): void {
    mkdirSync(dirname(join(this.path, path)), { recursive: true });
    writeFileSync(join(this.path, path), text, { flag: "a" });
  }

  commit(): void {
    this.git("add", "--all");
    this.git("commit", "--no-gpg-sign", "--message=more");
  }
}
