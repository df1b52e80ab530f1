import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { byCodeUnit } from "@slipway/objects";
import type { DefinitionPlaces } from "../program/find-definitions.ts";
import { type AppOutput, AppOutputs } from "./app-output.ts";
import { formatCompiledLines, parseCompiledLines } from "./compiled-lines.ts";
import { findObjectProblems } from "./find-object-problems.ts";
import { synthesisOfFiles } from "./from-files.ts";
import { appOf } from "./from-run.ts";
import { PrivateFolder } from "./private-folder.ts";
import { isScratch } from "./scratch-apps.ts";
import type { OutputFile, Problem, Synthesis, SynthRun } from "./synthesis.ts";

export interface RunSettings {
  /** Those of the {@link PrivateFolder}. */
  readonly root: string;
  readonly cwd: string;
  readonly definitions: DefinitionPlaces;
  /** Whether the order of applying is needed, which takes a second render. */
  readonly order: boolean;
}

/** One App's saved output. */
interface LeftOutput extends Omit<AppOutput, "synthesis"> {
  readonly synthesis?: LeftSynthesis | undefined;
}

interface LeftSynthesis {
  readonly folders: readonly string[];
  readonly problems: readonly Problem[];
  /** For each file, the construct paths of its objects. */
  readonly paths: readonly (readonly string[])[];
  /** The objects with their dependencies, which the files do not show. */
  readonly compiled: string | undefined;
}

/** A folder through which child processes tell the parent what their Apps have written. */
export class RunFolder {
  readonly #settings: RunSettings;
  readonly #path: string;
  readonly #folder: PrivateFolder;
  readonly #outputs: AppOutputs;
  /** Keyed by App, so that synthesising again replaces the earlier output. */
  readonly #saved: Map<object, string> = new Map();

  constructor(settings: RunSettings) {
    const { root, cwd, order } = settings;
    this.#settings = settings;
    this.#path = join(root, "runs");
    this.#folder = new PrivateFolder(root, cwd);
    this.#outputs = new AppOutputs(this.#folder, { order, values: false });
  }

  /** Writes and saves a run. Also checks its objects, because their source locations are available in this process. */
  leave(run: SynthRun): void {
    this.#assertAwaited();
    const output = this.#outputs.write(run);
    const { synthesis } = output;
    for (const file of synthesis.files) file.text(); // throws for a value that cannot be written
    const warnings: string[] = [];
    const ofObjects = findObjectProblems([synthesis], this.#settings.definitions, (text) => warnings.push(text));
    const left: LeftSynthesis = {
      folders: synthesis.folders,
      problems: [...synthesis.problems, ...ofObjects],
      paths: run.outputs.map(({ documents }) => documents.map(({ path }) => path)),
      compiled: this.#settings.order ? formatCompiledLines(synthesis.compile()) : undefined,
    };
    this.#save(appOf(run), { ...output, warnings, synthesis: left });
  }

  /** Lets an App of the original cdk8s write to the private folder. */
  redirect(app: { outdir: string }): void {
    if (isScratch(app, this.#folder)) return;
    this.#assertAwaited();
    this.#save(app, { ...this.#outputs.redirect(app), synthesis: undefined });
  }

  /** A process that outlives the command must not make the folder again, because nobody would remove it. */
  #assertAwaited(): void {
    if (!existsSync(this.#folder.root)) throw new Error("slipway synth has ended, so app.synth() wrote nothing.");
  }

  /** The names sort by time, which is the same for all processes. */
  #save(app: object, output: LeftOutput): void {
    const earlier = this.#saved.get(app);
    if (earlier !== undefined) rmSync(earlier);
    const time = (performance.timeOrigin + performance.now()).toFixed(3);
    const path = join(this.#path, `${time}-${process.pid}.json`);
    mkdirSync(this.#path, { recursive: true });
    writeFileSync(path, JSON.stringify(output));
    this.#saved.set(app, path);
  }

  /** Returns all saved outputs, in the order in which they were written. */
  collect(): AppOutput[] {
    return this.#names().map((name) => {
      const left: LeftOutput = JSON.parse(readFileSync(join(this.#path, name), "utf8"));
      return { ...left, synthesis: left.synthesis && restore(left, left.synthesis) };
    });
  }

  #names(): string[] {
    try {
      return readdirSync(this.#path).sort(byCodeUnit);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "ENOENT") return []; // nobody has left anything
      throw error;
    }
  }
}

function restore({ outdir, files }: LeftOutput, { folders, problems, paths, compiled }: LeftSynthesis): Synthesis {
  const synthesis = synthesisOfFiles(files, { known: problems });
  const withPaths = (file: OutputFile, index: number): OutputFile =>
    Object.assign(file, {
      originOf(position: number) {
        const path = paths[index]?.[position] ?? file.name;
        return { path, description: path };
      },
    });
  return {
    ...synthesis,
    outdir,
    folders,
    files: synthesis.files.map(withPaths),
    ...(compiled !== undefined && { compile: () => parseCompiledLines(compiled, (file) => file) }),
  };
}
