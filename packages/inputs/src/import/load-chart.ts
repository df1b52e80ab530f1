/** Gets the files of a chart, and leaves out those that no render needs. */
import { execFile } from "node:child_process";
import { mkdtemp, readdir, readFile, rm, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { type ChartFiles, findHelm, pathInChart, unpackChart } from "@slipway/kinds/helm";
import type { InputHost } from "../host.ts";

export interface ChartSource {
  readonly repo?: string | undefined;
  readonly chartVersion?: string | undefined;
}

/** Helm packs a folder, so that `.helmignore` and the check of dependencies apply. It pulls with the user's own settings. */
export async function loadChart(
  path: string,
  { repo, chartVersion }: ChartSource,
  host: InputHost,
): Promise<ChartFiles> {
  const program = await findHelm(host.env.PATH ?? "");
  const helm = (...args: string[]): Promise<unknown> =>
    promisify(execFile)(program, args, { cwd: host.cwd, env: host.env, signal: host.interrupted }).catch((cause) => {
      throw new Error(cause.stderr?.trim().replace(/^Error: /m, "") || cause.message, { cause });
    });
  const local = resolve(host.cwd, path);
  const found = repo === undefined ? await stat(local).catch(() => undefined) : undefined;
  if (found && chartVersion !== undefined)
    throw new Error("--chart-version is for a chart in a repository or registry.");
  if (found?.isFile()) {
    await helm("show", "chart", local); // refuses whatever is no chart
    return unpackChart(await readFile(local));
  }
  const folder = await mkdtemp(join(tmpdir(), "slipway-import-"));
  try {
    const flags = [...(repo ? [`--repo=${repo}`] : []), ...(chartVersion ? [`--version=${chartVersion}`] : [])];
    await helm(...(found ? ["package", local] : ["pull", path, ...flags]), `--destination=${folder}`);
    const [archive = ""] = await readdir(folder);
    return unpackChart(await readFile(join(folder, archive)));
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** READMEs and changelogs can be half of a chart. A file stays if the chart names it, or reads files by a wide pattern. */
export function withoutUnused(files: ChartFiles): ChartFiles {
  const code = [...files]
    .filter(([path]) => /^(?:templates\/|values\.yaml$)/.test(pathInChart(path)))
    .map(([, content]) => content.toString().replace(/^\s*#(?!.*\{\{).*|https?:\S+/gm, ""))
    .join("\n");
  if (/\.Files(?:\.Glob\s+["`][*{]|\.As|\s*-?\}\})/.test(code)) return files;
  return new Map(
    [...files].filter(([path]) => {
      const [, name] = /^((?:README|CHANGELOG)(?=[^/]*$)|crds(?=\/))/.exec(pathInChart(path)) ?? [];
      return name === undefined || (code.includes(".Files") && new RegExp(`${name}[./*"]`).test(code));
    }),
  );
}
