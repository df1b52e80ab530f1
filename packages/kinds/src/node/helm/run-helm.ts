/** One run of `helm template`, without credentials and within limits. */
import { isUtf8 } from "node:buffer";
import { type ExecFileException, execFile } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import type { ChartRequest } from "../../render/chart-read.ts";
import { findHelm, findProgramBehindShim } from "./find-helm.ts";

const limits = { seconds: 30, cpuSeconds: 10, memoryMib: 192, outputMib: 4 } as const;

/** Helm inherits no variable. These tune Go's runtime, and halve the work of a run. */
const env = { GOMAXPROCS: "1", GOGC: "400", GOMEMLIMIT: "96MiB" };

/** Node cannot limit a child's resources, so a shell does. It gets helm's arguments as its own, and never parses them. */
const limited = `{ ulimit -c 0; ulimit -S -t ${limits.cpuSeconds}; ulimit -H -t ${limits.cpuSeconds}; ulimit -d ${limits.memoryMib * 1024}; } 2>/dev/null; exec "$@"`;

/** The chart has refused these values, or exceeded a limit with them, and would do so again. */
export class ChartRefusal extends Error {}

/** The program has ended without an answer in helm's words, as a shim does without its environment. */
class NoAnswer extends Error {}

export interface HelmOptions {
  /** The folders in which to look for helm, in the form of `PATH`. */
  readonly path: string;
  readonly signal: AbortSignal;
}

/** The programs behind shims, by the options of the renderer that has found them. */
const behindShims = new WeakMap<HelmOptions, string>();

export async function runHelm(archive: Uint8Array, request: ChartRequest, options: HelmOptions): Promise<string> {
  const { path, signal } = options;
  signal.throwIfAborted();
  const onPath = await findHelm(path);
  const runBehindShim = (helm: string): Promise<string> => {
    behindShims.set(options, helm);
    return runTemplate(helm, archive, request, signal);
  };
  // Outside the project's folder, a version manager may choose another version without failing.
  if (basename(dirname(onPath)) === "shims" && !behindShims.has(options)) {
    return runBehindShim(await findProgramBehindShim(onPath, path, signal));
  }
  return runTemplate(behindShims.get(options) ?? onPath, archive, request, signal).catch((error: unknown) => {
    if (!(error instanceof NoAnswer)) throw error;
    return findProgramBehindShim(onPath, path, signal).then(runBehindShim, () => Promise.reject(error));
  });
}

async function runTemplate(
  helm: string,
  archive: Uint8Array,
  request: ChartRequest,
  signal: AbortSignal,
): Promise<string> {
  const { releaseName, namespace, values, capabilities } = request;
  const [program = "", ...args] = [
    ...(process.platform === "win32" ? [] : ["/bin/sh", "-c", limited, "sh"]),
    helm,
    ...["template", releaseName, "./chart.tgz", `--namespace=${namespace}`, "--values=-"],
    ...(request.hasTests ? [] : ["--skip-tests"]),
    `--kube-version=${capabilities.kubeVersion}`,
    ...capabilities.apiVersions.map((each) => `--api-versions=${each}`),
  ];
  // Without a home, helm looks for its settings and plugins in this folder, which has none.
  const cwd = await mkdtemp(join(tmpdir(), "slipway-helm-")).catch((cause) => {
    throw new Error(`helm needs a writable folder, and ${tmpdir()} is none (${cause.code}).`, { cause });
  });
  try {
    await writeFile(join(cwd, "chart.tgz"), archive);
    return await new Promise((succeed, fail) => {
      const bounds = { timeout: limits.seconds * 1000, maxBuffer: limits.outputMib * 2 ** 20 };
      const options = { ...bounds, cwd, env, signal, killSignal: "SIGKILL", encoding: "buffer" } as const;
      const { stdin } = execFile(program, args, options, (error, stdout, stderr) => {
        if (error !== null) fail(failureOf(error, stderr.toString()));
        else if (isUtf8(stdout)) succeed(stdout.toString());
        else fail(new ChartRefusal("its output is not UTF-8. Correct its templates."));
      });
      stdin?.on("error", () => {}).end(asYaml(values)); // a helm that has stopped reading says why itself
    });
  } finally {
    await rm(cwd, { recursive: true, force: true });
  }
}

/** JSON is YAML, apart from some characters that YAML refuses or takes for line breaks. */
function asYaml(json: string): string {
  const escaped = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return `${json.replace(/[\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]/g, escaped)}\n`;
}

function failureOf({ code, killed, signal, message }: ExecFileException, stderr: string): Error {
  const over = (limit: string): string =>
    `helm exceeded its limit of ${limit}. Look for a value that makes the chart loop.`;
  if (code === "ERR_CHILD_PROCESS_STDIO_MAXBUFFER") return new ChartRefusal(over(`${limits.outputMib} MiB of output`));
  if (typeof code === "string") return new Error(`helm cannot be run: ${message}`);
  if (killed) return new Error(over(`${limits.seconds} seconds`));
  if (signal === "SIGKILL") return new Error(over(`${limits.cpuSeconds} seconds of CPU time, or was killed`));
  if (code !== 1 && /out of memory|cannot allocate memory/.test(stderr)) {
    return new ChartRefusal(over(`${limits.memoryMib} MiB of memory`));
  }
  // Go's runtime does not check all of its own allocations.
  if (stderr.includes("SIGSEGV") && code !== 1)
    return new Error(over(`${limits.memoryMib} MiB of memory, or has crashed`));
  const [, said] = /^Error: (.*?)(?:\s*Use --debug flag.*)?(?![\s\S])/ms.exec(stderr) ?? [];
  if (said !== undefined) return new ChartRefusal(said.trim());
  return new NoAnswer(`helm ended with ${signal ?? code}: ${stderr.trim().split("\n", 1)[0]}`);
}
