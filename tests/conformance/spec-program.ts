import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

type Outcome = "passed" | "failed" | "skipped";

export interface SpecResult {
  readonly name: string;
  readonly outcome: Outcome;
  readonly seconds: number;
  /** Everything that the spec has printed. */
  readonly output: string;
}

/** Kubernetes' end-to-end specs, compiled to a program; see `testbed/programs/conformance`. */
export interface SpecProgram {
  /** The names of all specs. */
  list(): Promise<readonly string[]>;
  /** Runs specs one after the other in one process, whose start costs more than most specs do. */
  run(names: readonly string[]): Promise<readonly SpecResult[]>;
}

export function specProgram(path: string, kubeconfig: string, kubectl: string): SpecProgram {
  const cluster = [`--kubeconfig=${kubeconfig}`, `--kubectl-path=${kubectl}`, "--provider=skeleton"];
  const start = async (args: readonly string[]): Promise<{ readonly code: number | null; readonly output: string }> => {
    const child = spawn(path, [...cluster, ...args, "--ginkgo.no-color"], { stdio: ["ignore", "pipe", "pipe"] });
    const chunks: Buffer[] = [];
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => chunks.push(chunk));
    const [code] = (await once(child, "close")) as [number | null];
    return { code, output: Buffer.concat(chunks).toString("utf8") };
  };
  const report = async (args: readonly string[]): Promise<SpecResult[]> => {
    const folder = await mkdtemp(join(tmpdir(), "slipway-specs-"));
    try {
      const file = join(folder, "report.json");
      const { code, output } = await start([...args, `--ginkgo.json-report=${file}`]);
      if (!existsSync(file)) throw new Error(`the specs have ended with code ${code} and without a report:\n${output}`);
      return resultsOf(JSON.parse(await readFile(file, "utf8")));
    } finally {
      await rm(folder, { recursive: true, force: true });
    }
  };
  return {
    list: async () => (await report(["--ginkgo.dry-run"])).map(({ name }) => name),
    async run(names) {
      const results = await report(names.map((name) => `--ginkgo.focus= ${escaped(name)}$`));
      return results.filter(({ name }) => names.includes(name));
    },
  };
}

interface Report {
  readonly SpecReports: readonly {
    readonly ContainerHierarchyTexts: readonly string[] | null;
    readonly LeafNodeType: string;
    readonly LeafNodeText: string;
    readonly State: string;
    /** In nanoseconds. */
    readonly RunTime: number;
    readonly CapturedGinkgoWriterOutput?: string;
    readonly Failure?: { readonly Message: string };
  }[];
}

function resultsOf(suites: readonly Report[]): SpecResult[] {
  const specs = suites.flatMap((suite) => suite.SpecReports).filter(({ LeafNodeType }) => LeafNodeType === "It");
  return specs.map((spec) => ({
    name: [...(spec.ContainerHierarchyTexts ?? []), spec.LeafNodeText].join(" "),
    outcome: spec.State === "passed" || spec.State === "skipped" ? spec.State : "failed",
    seconds: spec.RunTime / 1e9,
    output: `${spec.CapturedGinkgoWriterOutput ?? ""}${spec.Failure?.Message ?? ""}\n`,
  }));
}

/** As a regular expression of Go that finds just this text. */
function escaped(text: string): string {
  return text.replace(/[\\.+*?()|[\]{}^$]/g, "\\$&");
}
