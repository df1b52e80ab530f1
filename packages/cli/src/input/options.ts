import type { SlipwayError } from "@slipway/objects";
import type { Problem } from "../synth/synthesis.ts";

export interface InputOptions {
  readonly isRecursive?: boolean | undefined;
  /** Problem codes that are passed on to `slipway synth`. */
  readonly allow?: readonly string[] | undefined;
  /** The file with the values for a kind module. */
  readonly config?: string | undefined;
  /** Whether a key with two different values is an error. Otherwise the last one wins. */
  readonly refusesDuplicateKeys?: boolean | undefined;
  /** The caller reads only the names of the objects, so a kind module needs no config. */
  readonly onlyNames?: boolean | undefined;
  /** Is told of problems in place of the user. The reading then goes on past them. */
  readonly inspector?: InputInspector | undefined;
}

/** For a command that reports every problem of an input, each at its place. */
export interface InputInspector {
  /** The text of a manifest, which the locations of its objects refer to. */
  read(source: string, text: string): void;
  unreadable(source: string, error: SlipwayError): void;
  /** What a program's Apps have found. The objects are not validated. */
  ran(program: string, problems: readonly Problem[]): void;
}
