import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { formatJson, isJsonArray, type JsonValue, memberAt, SlipwayError, textAt } from "@slipway/objects";
import { shellWord } from "@slipway/objects/facts";
import { nextKubernetesVersion } from "@slipway/objects/internal";
import { readTextFileSync } from "@slipway/objects/node";
import { readYaml } from "@slipway/objects/yaml";
import type { InputHost } from "../host.ts";
import { describeUrl } from "../read/url.ts";
import { CDK8S_FILE } from "../synth/cdk8s-app.ts";

/** An entry in the terms of `slipway import`. */
export interface ImportSource {
  readonly path: string;
  readonly repo?: string;
  readonly chartVersion?: string;
}

/**
 * Calls `take` for each entry of `imports` in the folder's cdk8s.yaml, other than the built-in kinds. One that fails
 * gets a warning, and does not stop the others.
 *
 * @param output the folder that `take` writes to
 */
export async function takeCdk8sImports(
  host: InputHost,
  take: (source: ImportSource) => Promise<unknown>,
  output = "imports",
): Promise<void> {
  const orWarn = async (subject: string, work: () => Promise<unknown>): Promise<void> => {
    try {
      await work();
    } catch (error) {
      host.interrupted.throwIfAborted();
      if (!SlipwayError.isSlipwayError(error)) throw error;
      host.warn(`${CDK8S_FILE}: skipped ${subject}: ${error.message}`);
    }
  };
  await orWarn("its imports", async () => {
    const { entries, directory } = readSettings(join(host.cwd, CDK8S_FILE));
    if (directory !== "" && resolve(host.cwd, directory) !== resolve(host.cwd, output))
      host.warn(
        `${CDK8S_FILE}: importDirectory has no effect on slipway import. To write there, pass -o ${shellWord(directory)}`,
      );
    for (const entry of entries) {
      const shown = typeof entry === "string" ? entry.replace(/\w+:\/\/.*/s, describeUrl) : formatJson(entry);
      await orWarn(`the import ${shown}`, async () => {
        const source = sourceOf(entry, (fact) => host.warn(`${CDK8S_FILE}: ${shown}: ${fact}`));
        if (source !== undefined) await take(source);
      });
    }
  });
}

function readSettings(file: string): { readonly entries: readonly JsonValue[]; readonly directory: string } {
  const settings = existsSync(file) ? readYaml(readTextFileSync(file), { source: CDK8S_FILE }) : {};
  const entries = memberAt(settings, "imports") ?? [];
  if (!isJsonArray(entries)) throw unusable("imports must be a list.");
  return { entries, directory: textAt(settings, "importDirectory") };
}

/**
 * Returns `undefined` for the built-in kinds.
 * @see cdk8s, docs/cli/import.md
 */
export function sourceOf(entry: JsonValue, warn: (fact: string) => void): ImportSource | undefined {
  if (typeof entry !== "string" || entry === "") throw unusable("an entry must be a path or a URL.");
  const [, prefix, path = entry] = /^([^:/]+):=(.+)$/s.exec(entry) ?? [];
  if (prefix !== undefined) warn("the name before := has no effect, because files are named by group and version.");
  const [isBuiltIn, version] = /^k8s(?:@v?(\d+\.\d+).*)?$/.exec(path) ?? [];
  if (isBuiltIn !== undefined) {
    if (version !== undefined && version !== nextKubernetesVersion)
      warn(
        `the built-in kinds are those of Kubernetes ${nextKubernetesVersion}, and may have fields that ${version} lacks.`,
      );
    return undefined;
  }
  if (path.startsWith("github:")) {
    const [, repository, major, minor = "0", patch = "0"] =
      /^github:([\w.-]+\/[\w.-]+)(?:@v?(\d+)(?:\.(\d+))?(?:\.(\d+))?)?$/.exec(path) ?? [];
    if (repository === undefined)
      throw unusable("write github:OWNER/REPOSITORY@VERSION, or the URL of the definitions.");
    const tag = major === undefined ? "" : `@v${major}.${minor}.${patch}`;
    return { path: `https://doc.crds.dev/raw/github.com/${repository}${tag}` };
  }
  if (!path.startsWith("helm:")) return { path };
  const [, repo, name, chartVersion] = /^helm:((?:https?|oci):\/\/.+)\/([^/@]+)@([^/@]+)$/.exec(path) ?? [];
  if (!repo || !name || !chartVersion) throw unusable("write helm:REPOSITORY/CHART@VERSION.");
  return repo.startsWith("oci:") ? { path: `${repo}/${name}`, chartVersion } : { path: name, repo, chartVersion };
}

function unusable(fact: string): SlipwayError {
  return new SlipwayError(fact, { code: "USAGE" });
}
