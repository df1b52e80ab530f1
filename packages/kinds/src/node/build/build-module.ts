import { hash } from "node:crypto";
import { readFile, realpath } from "node:fs/promises";
import { basename } from "node:path";
import { gunzipSync } from "node:zlib";
import { type JsonObject, type KubernetesObject, objectAt, SlipwayError } from "@slipway/objects";
import { assembleKind } from "../../author/assemble.ts";
import { withKubernetesTypes } from "../../author/expand-kubernetes-types.ts";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import { noteDigestOfCode } from "../../definition/packed-code.ts";
import { convertSchema } from "../../schema/convert.ts";
import { compileModule } from "./compile-module.ts";
import { FileFacts } from "./file-facts.ts";
import { KindError } from "./kind-error.ts";

export interface BuiltKind {
  readonly definition: KindDefinition;
  /** The RBAC objects, and then the definition. */
  readonly objects: KubernetesObject[];
  /** The author's own files, with absolute paths. */
  readonly files: string[];
  /** The keys that the kind's `config` schema declares. @default it has no such schema */
  readonly configKeys?: readonly string[] | "any" | undefined;
}

/** Returns where a field such as `config.domain` stands in the config file, as `file:line:column`. */
export type ConfigLocator = (field: string) => string;

/** Bundles a module and assembles its objects. `configFor` is told which keys the module declares. */
export async function buildWithConfig(
  modulePath: string,
  configFor: (kind: Pick<BuiltKind, "configKeys">) => JsonObject | "skipped" | undefined,
  facts: FileFacts = new FileFacts(),
  locate?: ConfigLocator,
): Promise<BuiltKind> {
  const [module, source] = await Promise.all([realpath(modulePath), readFile(modulePath, "utf8")]).catch((cause) => {
    const fact = cause.code === "ENOENT" ? "there is no such file." : `cannot be read: ${cause.message}`;
    throw new SlipwayError(`${modulePath}: ${fact}`, { code: "READ_FAILED" });
  });
  const { files, calls, charts, bundle, sourceMap, ...compiled } = await compileModule(module, facts);
  noteDigestOfCode(bundle, hash("sha256", gunzipSync(Buffer.from(bundle, "base64"))));
  const name = basename(module);
  const description = await withKubernetesTypes(compiled.description);
  const configKeys = description.schemas.config && keysOf(convertSchema(description.schemas.config, "config").schema);
  const assembled = assembleKind(description, { charts, bundle, sourceMap }, configFor({ configKeys }), calls);
  if (!("problems" in assembled)) return { ...assembled, files, configKeys };
  const { problems, valueProblems = [] } = assembled;
  const inModule = (problem: string): string => name + lineOf(fieldOf(problem), source);
  const describeValue = (problem: string): string =>
    locate === undefined
      ? `${inModule(problem)}: ${problem}. The values come from --config FILE.`
      : `${locate(fieldOf(problem))}: ${problem}. Make it fit the schema at ${inModule(problem)}.`;
  const lines = [...valueProblems.map(describeValue), ...problems.map((each) => `${inModule(each)}: ${each}`)];
  throw new KindError(lines.join("\n"), files);
}

const fieldOf = (problem: string): string => problem.split(": ", 1)[0] ?? "";

function keysOf(schema: JsonObject | undefined): BuiltKind["configKeys"] {
  const isOpen = schema?.additionalProperties || schema?.["x-kubernetes-preserve-unknown-fields"];
  return isOpen ? "any" : Object.keys(objectAt(schema, "properties"));
}

/** Guesses the line of a field by following its path through the text, because schemas do not record where they were written. */
function lineOf(path: string, source: string): string {
  let at = -1;
  for (const name of path.match(/[A-Za-z_]\w*/g) ?? []) {
    const keys = [...source.matchAll(new RegExp(`(?<![\\w.])${name}["']?\\s*:`, "g"))].map(({ index }) => index);
    at = keys.find((index) => index > at) ?? keys[0] ?? at;
  }
  return at === -1 ? "" : `:${source.slice(0, at).split("\n").length}`;
}
