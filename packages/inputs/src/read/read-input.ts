import { stat } from "node:fs/promises";
import { resolve } from "node:path";
import type { BuiltKind } from "@slipway/kinds/build";
import { type Compiled, createValue, SlipwayError } from "@slipway/objects";
import type { InputHost } from "../host.ts";
import { describeKind, isKindModule, unusedConfig } from "../kind-modules/kind-module.ts";
import { loadKinds } from "../kind-modules/load-kinds.ts";
import { missingInput } from "../kind-modules/project-kinds.ts";
import { warnAfterTrials } from "../kind-modules/trial-warnings.ts";
import { defaultProgram } from "../program/default-program.ts";
import { usage } from "../usage.ts";
import { buildOnce } from "./build-once.ts";
import { expandKindFolder } from "./kind-folder.ts";
import { readManifest, readManifestFile, readManifestFolder } from "./manifests.ts";
import { refuseMisplacedValues } from "./misplaced-values.ts";
import type { InputOptions } from "./options.ts";
import { checkProgramArgs, isProgram, runProgram } from "./program.ts";
import { findRenderedInput } from "./rendered-input.ts";
import { describeUrl, isUrl, readUrl } from "./url.ts";

/** Objects from programs, charts, kustomizations, CUE, manifests, URLs and standard input, each with the place where it was made. */
export async function readInput(
  paths: readonly string[],
  host: InputHost,
  options: InputOptions = {},
): Promise<readonly Compiled[]> {
  const named = paths.map((path) => resolve(host.cwd, path));
  const expand = async (path: string): Promise<readonly string[]> =>
    (await expandKindFolder(path, host, options)).filter(
      (each) => each === path || !named.includes(resolve(host.cwd, each)),
    );
  const expanded = (await Promise.all(paths.map(expand))).flat();
  const modules = expanded.filter((path) => isKindModule(resolve(host.cwd, path)));
  if (options.config !== undefined && modules.length === 0) throw unusedConfig(paths, host.cwd);
  if (paths.length === 0) {
    if (defaultProgram(host.cwd) !== undefined) return readInput(["."], host, options);
    throw missingInput(host.cwd);
  }
  const [chartFlag] = Object.entries(options.chart ?? {}).find(([, value]) => value !== undefined) ?? [];
  if (
    chartFlag !== undefined &&
    !paths.some((path) => findRenderedInput(path, host.cwd, options.chart)?.type === "chart")
  )
    throw usage(
      `--${chartFlag === "version" ? "chart-version" : chartFlag} is for a Helm chart, and the input is not one.`,
    );
  refuseMisplacedValues(paths, host.cwd, options.chart);
  checkProgramArgs(paths, host.cwd, options);
  const read: (readonly Compiled[])[] = [];
  const build = async (): ReturnType<typeof loadKinds> => {
    const built = await loadKinds(modules, options.config, host);
    await warnAfterTrials(built, host, options.inspector?.unchecked);
    return built;
  };
  const kinds =
    modules.length === 0 || options.onlyNames
      ? undefined
      : await buildOnce(["kinds", modules, options.config], options, build);
  for (const path of expanded) {
    const objects = modules.includes(path)
      ? await objectsOf(path, kinds?.get(path) ?? (await describeKind(path, host)), options)
      : await readPath(path, host, options); // one program at a time
    if (objects.length === 0 && options.inspector === undefined)
      host.warn(`${path === "-" ? "standard input" : isUrl(path) ? describeUrl(path) : path} has no objects`);
    read.push(objects);
  }
  return read.flat();
}

async function objectsOf(
  path: string,
  kind: BuiltKind,
  { target, onlyNames }: InputOptions,
): Promise<readonly Compiled[]> {
  const { withPodRight } = await import("@slipway/kinds/publish");
  const objects = target === undefined || onlyNames ? kind.objects : await withPodRight(kind, target.client);
  const origin = { instance: path, component: kind.definition.spec.kind, transformer: "defineKind" };
  return objects.map((object) => ({ value: createValue(object), ...origin }));
}

async function readPath(path: string, host: InputHost, options: InputOptions): Promise<readonly Compiled[]> {
  if (path === "-") {
    if (host.readInput === undefined) throw usage("standard input is not available");
    return readManifest("stdin", host.readInput(), host, options);
  }
  const file = resolve(host.cwd, path);
  const rendered = findRenderedInput(path, host.cwd, options.chart);
  if (rendered !== undefined) return (await import("./read-rendered.ts")).readRendered(rendered, host, options);
  if (isUrl(path)) {
    if (isProgram(describeUrl(path)))
      throw usage(`${describeUrl(path)}: code is never run from a URL. Download it, read it, and pass its path.`);
    const text = options.downloads?.get(path) ?? readUrl(path, host);
    options.downloads?.set(path, text);
    return readManifest(describeUrl(path), text, host, options);
  }
  const found = await stat(file).catch((cause: unknown) => {
    throw new SlipwayError(`${path}: no such file or folder`, { code: "READ_FAILED", cause });
  });
  if (isProgram(file) || defaultProgram(file) !== undefined) return runProgram(path, host, options);
  return found.isDirectory() ? readManifestFolder(path, host, options) : readManifestFile(path, host, options);
}
