import type { DeploySet } from "@slipway/deploy";
import type { UncheckedCode } from "@slipway/kinds/build";
import type { KubeClient, SlipwayError } from "@slipway/objects";
import type { Problem } from "../synth/synthesis.ts";

export interface InputOptions {
  readonly isRecursive?: boolean | undefined;
  /** Problem codes that are passed on to `slipway synth`. */
  readonly allow?: readonly string[] | undefined;
  /** Are passed to every program. */
  readonly programArgs?: readonly string[] | undefined;
  /** The file with the values for a kind module. */
  readonly config?: string | undefined;
  /** For an input that is a chart. */
  readonly chart?: ChartOptions | undefined;
  /** Charts are rendered for this cluster and set. @default no cluster */
  readonly target?: RunTarget | undefined;
  /** Without a target, charts are rendered for this set. @default the chart's name, in the namespace `default` */
  readonly set?: { readonly name: string | undefined; readonly namespace: string | undefined } | undefined;
  /** Whether the run may take over a release of Helm, which is then rendered as an upgrade. */
  readonly adopts?: boolean | undefined;
  /** Whether a key with two different values is an error. Otherwise the last one wins. */
  readonly refusesDuplicateKeys?: boolean | undefined;
  /** The caller reads only the names of the objects, so a kind module needs no config. */
  readonly onlyNames?: boolean | undefined;
  /** Keeps the text of each URL, for a caller that reads the input again and must get the same. */
  readonly downloads?: Map<string, Promise<string>> | undefined;
  /** Keeps the kinds that are built and the programs that have run, for a caller that reads one input for several clusters. */
  readonly builds?: Map<string, Promise<unknown>> | undefined;
  /** Is told of problems in place of the user. The reading then goes on past them. */
  readonly inspector?: InputInspector | undefined;
}

export interface ChartOptions {
  readonly values?: readonly string[] | undefined;
  readonly repo?: string | undefined;
  readonly version?: string | undefined;
}

/** The run that charts are rendered for. */
interface RunTarget {
  readonly client: KubeClient;
  readonly set: DeploySet;
  /** The flags that have selected the cluster. */
  readonly connection: { readonly kubeconfig?: string | undefined; readonly context?: string | undefined };
}

/** For a command that reports every problem of an input, each at its place. */
export interface InputInspector {
  /** The text of a manifest, which the locations of its objects refer to. */
  read(source: string, text: string): void;
  unreadable(source: string, error: SlipwayError): void;
  /** What a program's Apps have found. The objects are not validated. */
  ran(program: string, problems: readonly Problem[]): void;
  /** Code of a kind that no trial render has reached, even with the project's stand-ins. */
  unchecked?(module: string, code: UncheckedCode): void;
}
