import type { ManifestReadOptions, YamlReader } from "../yaml/yaml-reader.ts";
import { type Compiled, createValue } from "./compiled.ts";

export interface CompileManifestsOptions extends Pick<ManifestReadOptions, "onDuplicateKey" | "onWarning"> {
  /** Identifies the input in messages: a file path or the tool that produced it. */
  readonly source: string;
  /** The app or release that it belongs to. @default "" */
  readonly instance?: string | undefined;
  /** @default the source */
  readonly component?: string | undefined;
  /** What has rendered it: `helm template`, `cue export`, `jsonnet`. @default "manifest" */
  readonly transformer?: string | undefined;
}

/** @see `compileManifests` of `@slipway/objects/yaml` */
export function compileManifests(text: string, options: CompileManifestsOptions, reader: YamlReader): Compiled[] {
  const { source, instance = "", component = source, transformer = "manifest" } = options;
  const { onDuplicateKey, onWarning } = options;
  const reading = { source, skipEmpty: true, opensArrays: true, onDuplicateKey, onWarning };
  return reader.readManifests(text, reading).map(({ object, line }) => ({
    value: createValue(object),
    instance,
    component,
    transformer,
    location: { file: source, line },
  }));
}
