import { isJsonObject, type JsonObject, type JsonValue, SlipwayError } from "@slipway/objects";
import { constructsVersion, ownPackages, sourceOf } from "../installation.ts";
import type { Template } from "./templates.ts";

/** The versions that Slipway itself is tested with. */
const tools = { "@types/node": "20.19.43", typescript: "7.0.2" };
const zodVersion = "4.6.7";

/** The test script that `npm init` writes. */
const placeholder = 'echo "Error: no test specified" && exit 1';

const dependencyFields = ["dependencies", "devDependencies", "peerDependencies", "optionalDependencies"];

export interface CompletedManifest {
  readonly text: string;
  /** The scripts and packages that were missing. */
  readonly added: readonly string[];
  /** The package that provides the `slipway` command and, beside it, the name of the core library. */
  readonly imports: { readonly command: string; readonly core: string };
}

/**
 * Adds the scripts and dependencies that a project needs to the text of its package.json, and changes nothing else.
 * @throws {SlipwayError} `INVALID_JSON`.
 */
export async function completeManifest(text: string, folder: string, template: Template): Promise<CompletedManifest> {
  const manifest: Record<string, JsonValue | undefined> = { ...parseManifest(text, folder) };
  const field = (name: string): JsonObject => {
    const value = manifest[name];
    return isJsonObject(value) ? value : {};
  };
  const has = (name: string): boolean => dependencyFields.some((each) => Object.hasOwn(field(each), name));
  const added: string[] = [];
  const add = (place: string, name: string, value: JsonValue): void => {
    manifest[place] = { ...field(place), [name]: value };
    added.push(place === "scripts" ? `the ${name} script` : name);
  };
  for (const [name, command] of Object.entries(template.scripts))
    if ((field("scripts")[name] ?? placeholder) === placeholder) add("scripts", name, command);
  if (template.environments !== undefined && !Object.hasOwn(field("slipway"), "environments"))
    add("slipway", "environments", template.environments);
  if (!has("constructs")) add("dependencies", "constructs", constructsVersion());
  if (template.hasKinds && !has("zod")) add("dependencies", "zod", zodVersion);
  if (!has("slipway") && !(has("@slipway/cli") && has("@slipway/core"))) {
    for (const [name, installed] of ownPackages())
      if (!has(name)) add("dependencies", name, await sourceOf(name, installed, folder));
  }
  for (const [name, version] of Object.entries(tools)) if (!has(name)) add("devDependencies", name, version);
  return {
    text: `${JSON.stringify(manifest, undefined, /^[ \t]+/m.exec(text)?.[0] ?? 2)}\n`,
    added,
    imports: has("slipway")
      ? { command: "slipway", core: "slipway/core" }
      : { command: "@slipway/cli", core: "@slipway/core" },
  };
}

function parseManifest(text: string, folder: string): JsonObject {
  let cause: unknown;
  try {
    const manifest: JsonValue = JSON.parse(text.replace(/^\ufeff/, ""));
    if (isJsonObject(manifest)) return manifest;
  } catch (error) {
    cause = error;
  }
  const message = `${folder}/package.json is not a JSON object, so nothing was written. Correct it and run init again.`;
  throw new SlipwayError(message, { code: "INVALID_JSON", cause });
}
