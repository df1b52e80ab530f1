import type { Command } from "commander";
import type { InputOptions } from "../input/options.ts";
import { configOption } from "../kinds/kind-input.ts";

/** Flags that say how the input is read. They need no cluster. */
export interface ReadFlags {
  readonly filename?: readonly string[];
  readonly recursive?: boolean;
  readonly allow?: readonly string[];
  readonly allowDuplicateKeys?: boolean;
  readonly config?: string;
}

export function addReadFlags(command: Command): Command {
  return command
    .argument("[input...]", "programs, manifests, folders of manifests, or - for standard input (default: main.ts)")
    .option("-f, --filename <path>", "an input, as in kubectl; may be repeated", collect)
    .option("-R, --recursive", "also read subfolders")
    .option("--allow <code>", "accept problems with this code, as in slipway synth; may be repeated", collect)
    .option("--allow-duplicate-keys", "let the last value of a repeated key in a manifest win, as kubectl does")
    .addOption(configOption());
}

export function toReadOptions({ recursive, allow, allowDuplicateKeys, config }: ReadFlags): InputOptions {
  return { isRecursive: recursive, allow, refusesDuplicateKeys: allowDuplicateKeys !== true, config };
}

export function collect(value: string, before: readonly string[] = []): readonly string[] {
  return [...before, value];
}
