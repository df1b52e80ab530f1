import { mkdirSync, mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, isAbsolute, join, relative, resolve, sep, win32 } from "node:path";
import process from "node:process";
import { beforeFatalSignal } from "./on-signal.ts";

/**
 * The temporary folder in which a program's output waits until the program has ended. It mirrors the real folders, so
 * that Apps which share an outdir, or have one inside another, find each other's files.
 */
export class PrivateFolder {
  readonly root: string;
  /** The folder that the program runs in. */
  readonly cwd: string;
  /** Stands for `cwd`. Its path needs no quotes in a shell, whatever the project's is. */
  readonly #base: string;
  /** `cwd` as the program sees it, without symbolic links. */
  readonly #resolvedCwd: string;
  #stopListening: (() => void) | undefined;

  constructor(root: string, cwd: string) {
    this.root = root;
    this.cwd = cwd;
    this.#resolvedCwd = realpathSync(cwd);
    this.#base = join(root, "out", ...cwd.split(sep).map((name) => name.replace(/[^\w.-]/g, "_")));
  }

  static create(cwd: string): PrivateFolder {
    const parent = parentFor(cwd, realpathSync(tmpdir()));
    mkdirSync(parent, { recursive: true });
    return new PrivateFolder(realpathSync(mkdtempSync(join(parent, "slipway-synth-"))), cwd);
  }

  /** Holds everything that the program has written. */
  get mirror(): string {
    return join(this.root, "out");
  }

  /** The private path for an absolute real one. */
  privatePath(real: string): string {
    return join(this.#base, relative(this.cwd, real).replace(/^(\w):/, "$1"));
  }

  /** The absolute real path for one that may be private. */
  realPath(path: string): string {
    const absolute = resolve(path);
    if (this.holds(absolute)) return resolve(this.cwd, relative(this.#base, absolute));
    const isPastLink = isWithin(absolute, this.#resolvedCwd) && !isWithin(absolute, this.cwd);
    return isPastLink ? join(this.cwd, relative(this.#resolvedCwd, absolute)) : absolute;
  }

  holds(path: string): boolean {
    return isWithin(resolve(path), this.mirror);
  }

  /** Whether `text` has a path into this folder, be it absolute or relative. */
  isNamedIn(text: string): boolean {
    return text.includes(basename(this.root));
  }

  /** Returns the private path for an output folder, which does not exist yet but can be created. */
  prepare(outdir: string): string {
    const path = this.privatePath(outdir);
    mkdirSync(dirname(path), { recursive: true });
    return path;
  }

  /** Points an App to its private folder. A relative outdir stays relative, because programs join it to other paths. */
  redirect(app: { outdir: string }): void {
    if (this.holds(app.outdir)) return;
    const path = this.privatePath(this.realPath(app.outdir));
    app.outdir = isAbsolute(app.outdir) ? path : relative(process.cwd(), path);
  }

  /** Call it no earlier than needed: from then on, Ctrl-C does not end an endless loop in this process. */
  removeOnSignal(): void {
    this.#stopListening ??= beforeFatalSignal(() => this[Symbol.dispose]());
  }

  [Symbol.dispose](): void {
    rmSync(this.root, { recursive: true, force: true, maxRetries: 3 }); // an app command may still be writing
    this.#stopListening?.();
  }
}

/** Where the private folder is made. No relative path leads to another drive of Windows, so a project there holds it itself. */
export function parentFor(cwd: string, temporary: string): string {
  const driveOf = (path: string): string => win32.parse(path).root.toLowerCase();
  return driveOf(cwd) === driveOf(temporary) ? temporary : win32.join(cwd, ".slipway");
}

/** Whether `path` is `folder` or below it. Both are absolute. */
export function isWithin(path: string, folder: string): boolean {
  return path === folder || path.startsWith(folder.endsWith(sep) ? folder : folder + sep);
}
