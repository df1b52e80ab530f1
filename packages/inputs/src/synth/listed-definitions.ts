/** The CRDs that a `cdk8s.yaml` imports from local paths. */
import { existsSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { isJsonObject, type JsonObject, listAt, SlipwayError } from "@slipway/objects";
import { readTextFileSync } from "@slipway/objects/node";
import { findDefinitions } from "../program/find-definitions.ts";
import { CDK8S_FILE } from "./cdk8s-app.ts";

type Yaml = Pick<typeof import("@slipway/objects/yaml"), "readManifests" | "readYaml">;

/** Reads those of the nearest `cdk8s.yaml` in `folder` or above it. A program runs without them, so every fault is a warning. */
export function readListedDefinitions(folder: string, yaml: Yaml, warn: (message: string) => void): JsonObject[] {
  const file = findNearest(folder);
  if (file === undefined) return [];
  const orWarn = <Item>(read: () => Item[]): Item[] => {
    try {
      return read();
    } catch (error) {
      if (!SlipwayError.isSlipwayError(error)) throw error;
      warn(`skipped definitions that ${file} imports: ${error.message}`);
      return [];
    }
  };
  const paths = orWarn(() => localImports(yaml.readYaml(readTextFileSync(file), { source: file }), dirname(file)));
  const reader = { readManifests: yaml.readManifests, warn };
  return paths.flatMap((path) => orWarn(() => [...findDefinitions({ named: [path] }, reader)]));
}

/** The search ends at the root of the repository. */
function findNearest(folder: string): string | undefined {
  const file = join(folder, CDK8S_FILE);
  if (existsSync(file)) return file;
  return dirname(folder) === folder || existsSync(join(folder, ".git")) ? undefined : findNearest(dirname(folder));
}

/** @see cdk8s, docs/cli/import.md: `[NAME:=]SPEC`, where SPEC is `k8s[@VERSION]`, a URL, `github:…`, `helm:…` or a path */
function localImports(config: unknown, folder: string): string[] {
  return (isJsonObject(config) ? listAt(config, "imports") : [])
    .filter((entry) => typeof entry === "string")
    .map((entry) => entry.replace(/^.*?:=/, ""))
    .filter((spec) => !/^(?:k8s(?:@|$)|[a-z][a-z0-9+.-]+:|\/dev\/)/i.test(spec))
    .map((spec) => resolve(folder, spec))
    .filter((path) => !isPipe(path));
}

/** Reading a pipe would block. */
function isPipe(path: string): boolean {
  return existsSync(path) && statSync(path).isFIFO();
}
