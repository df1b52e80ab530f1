import { resolve } from "node:path";
import { isSourceFile, loadKind, parseManifests, readText } from "@slipway/inputs";
import { renderInstance } from "@slipway/inputs/render-kind";
import type { BuiltKind } from "@slipway/kinds/build";
import { printable } from "@slipway/kinds/operations";
import { createRenderer } from "@slipway/kinds/sandbox";
import {
  formatReference,
  formatYamlStream,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  referenceOf,
  SlipwayError,
} from "@slipway/objects";
import { causesAndSteps, FailureError, splitOrigin } from "@slipway/objects/facts";
import { type ExitCode, exitCodes } from "../exit-codes.ts";
import type { ConnectionFlags } from "../flags/set-flags.ts";
import type { CliHost } from "../host.ts";
import { inputHostOf } from "../input-host.ts";
import { formatData } from "../output/data.ts";
import { verbatim } from "../output/inert.ts";

export interface RenderFlags extends ConnectionFlags {
  readonly live?: boolean;
  readonly env?: string;
  readonly config?: string;
  readonly observed?: string;
  readonly allowDuplicateKeys?: boolean;
  readonly output: "yaml" | "json";
}

/** Runs `slipway kinds render`. The children go to stdout, all or none, and everything else to stderr. */
export async function renderFile(module: string, file: string, flags: RenderFlags, host: CliHost): Promise<ExitCode> {
  if (isSourceFile(file)) {
    const usage = "The module comes first, then a YAML or JSON file: slipway kinds render MODULE INSTANCE";
    throw new SlipwayError(`${file} is code, not an instance. ${usage}`, { code: "USAGE" });
  }
  const instances = await readObjects(file, flags, host);
  if (instances.length === 0) throw new SlipwayError(`${file}: there is no instance in it.`, { code: "USAGE" });
  const observed = flags.observed === undefined ? [] : await readObjects(flags.observed, flags, host);
  const kind = await loadKind(module, flags.config, host);
  const project = { cwd: host.cwd, note: (text: string) => void host.stderr.write(`note: ${printable(text)}\n`) };
  return printRendered(kind, instances, { module: resolve(host.cwd, module), observed, project }, flags, host);
}

/** @param mask applied to all that is printed */
export async function printRendered(
  kind: Pick<BuiltKind, "definition" | "files">,
  instances: readonly JsonObject[],
  rendering: Omit<Parameters<typeof renderInstance>[2], "renderer">,
  flags: RenderFlags,
  host: CliHost,
  mask = <Value extends JsonValue>(value: Value): Value => value,
): Promise<ExitCode> {
  const say = (line: string): void => void host.stderr.write(`${mask(line)}\n`);
  await using renderer = createRenderer({ log: (line) => void host.stderr.write(`${verbatim(mask(line))}\n`) });
  const items: JsonObject[] = [];
  for (const instance of instances) {
    const {
      children,
      status,
      warnings,
      waiting = [],
    } = await renderInstance(kind, instance, { ...rendering, renderer }).catch((error: unknown) => {
      if (!SlipwayError.isSlipwayError(error) || error.code !== "RENDER_FAILED") throw error;
      const title = formatReference({ ...referenceOf(instance), kind: kind.definition.spec.kind });
      throw renderFailure(title, mask(error.message));
    });
    items.push(...children.map(mask));
    for (const warning of warnings) say(`warning: ${warning}`);
    for (const text of waiting) say(`not ready: ${printable(text)}`);
    if (Object.keys(status).length > 0) host.stderr.write(verbatim(formatData({ status: mask(status) }, "yaml")));
  }
  host.stdout.write(
    flags.output === "json" ? formatData({ apiVersion: "v1", kind: "List", items }, "json") : formatYamlStream(items),
  );
  return exitCodes.success;
}

/** Each of several problems keeps its own line of code, so that the author can tell which belongs to which. */
function renderFailure(instance: string, message: string): FailureError {
  const problems = message.split(/\n(?=\S)/);
  const withOwnLines = problems.map(splitOrigin).map(({ text, origin }) => (origin ? `${text} (${origin})` : text));
  const parts = problems.length === 1 ? causesAndSteps(problems) : { causes: withOwnLines };
  return new FailureError(
    { what: `${instance} cannot be rendered`, reason: "RenderFailed", ...parts },
    { code: "RENDER_FAILED", message },
  );
}

export async function readObjects(
  path: string,
  flags: Pick<RenderFlags, "allowDuplicateKeys">,
  host: CliHost,
): Promise<JsonObject[]> {
  const text = path === "-" ? ((await host.readInput?.()) ?? "") : readText(path, host.cwd);
  const options = { refusesDuplicateKeys: flags.allowDuplicateKeys !== true };
  const compiled = parseManifests(text, path === "-" ? "stdin" : path, inputHostOf(host), options);
  return compiled.map(({ value }) => value.toJSON()).filter(isJsonObject);
}
