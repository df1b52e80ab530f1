import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, onTestFinished } from "vitest";
import { startServing } from "../support/dev-run.ts";
import { type FencedBlock, fencedBlocksOf, isPrinted, runBlock } from "../support/guide-blocks.ts";
import { applyDiff } from "../tutorial/chapters.ts";

const repository = resolve(import.meta.dirname, "../..");
const bin = join(repository, "packages/cli/dist/bin.js");

/** The folders of `examples/` that have one kind, and a page of the same name. */
export const exampleNames = readdirSync(join(repository, "docs/examples")).map((page) => page.replace(/\.md$/, ""));

/** A copy of an example, and a reader who follows its page with the built command. */
export class ExampleCopy {
  readonly path: string;
  readonly blocks: readonly FencedBlock[];
  readonly #name: string;

  constructor(name: string, parent: string) {
    this.#name = name;
    this.path = join(parent, name);
    this.blocks = fencedBlocksOf(readFileSync(join(repository, "docs/examples", `${name}.md`), "utf8"));
    const filter = (path: string): boolean => !/[\\/](?:imports|\.slipway)$/.test(path);
    cpSync(join(repository, "examples", name), this.path, { recursive: true, filter });
  }

  /** Points the reader's terminal at a real cluster. */
  useCluster(kubeconfig: string): this {
    cpSync(kubeconfig, join(this.path, ".slipway/kubeconfig"));
    return this;
  }

  /** Runs commands in the example's folder, and resolves to their output. */
  async run(commands: string, outcome: "succeeds" | "refused" = "succeeds"): Promise<string> {
    const terminal = `slipway() { node "${bin}" "$@"; }\nexport KUBECONFIG=$PWD/.slipway/kubeconfig`;
    const { isRefused, output } = await runBlock(`${terminal}\n${commands}`, this.path);
    expect(isRefused, `${commands}\n${output}`).toBe(outcome === "refused");
    return output;
  }

  /** Follows the whole page. A real cluster takes the place of `slipway dev`, and also gets the `bash` blocks. */
  async followPage(): Promise<void> {
    const isReal = existsSync(join(this.path, ".slipway/kubeconfig"));
    for (const { language, argument, text, printed } of this.blocks) {
      if (language === "diff") this.#edit(argument, text);
      if (language !== "sh" && !(language === "bash" && isReal)) continue;
      const [commands = "", dev] = text.replace(`cd examples/${this.#name}\n`, "").split(/^slipway (?=dev )/m);
      const output = await this.run(commands, argument === "refused" ? "refused" : "succeeds");
      if (printed !== undefined && !isPrinted(printed, output)) expect.soft(output).toBe(printed);
      if (dev === undefined || isReal) continue;
      const server = await startServing(this.path, [...dev.trim().split(" "), "--port", "0"], "kubectl get");
      onTestFinished(async () => server[Symbol.asyncDispose]());
    }
  }

  #edit(name: string, diff: string): void {
    const file = join(this.path, name);
    writeFileSync(file, applyDiff(readFileSync(file, "utf8"), diff));
  }
}
