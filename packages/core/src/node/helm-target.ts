import { readFileSync } from "node:fs";
import { SlipwayError } from "@slipway/objects/compose";

/** Where a chart is going to be installed. */
export interface HelmTarget {
  /** For releases that name none. */
  readonly namespace: string;
  /** For renders without a cluster. */
  readonly kubeVersion: string;
  /** Without it, Helm contacts no cluster and `lookup` finds nothing. */
  readonly cluster?: TargetCluster | undefined;
}

export interface TargetCluster {
  /** Absolute paths, in the form of `KUBECONFIG`. */
  readonly kubeconfig?: string | undefined;
  readonly context?: string | undefined;
  /** What it serves, in both of Helm's forms: `apps/v1` and `apps/v1/Deployment`. */
  readonly apiVersions: readonly string[];
  /** What it serves, named as definitions are: `deployments.apps`. */
  readonly resources: readonly string[];
  /** The objects that the set already has, as `Kind/name`. */
  readonly members: readonly string[];
  /** The hook events that an earlier run has not finished, such as `post-install`. */
  readonly owedEvents?: readonly string[] | undefined;
  /** Whether the run may take over releases that Helm has installed. */
  readonly adopts: boolean;
}

/** The variable with the target of a program's charts, or the path of a file with it. Only the `slipway` command sets it. */
export const HELM_TARGET_VARIABLE = "SLIPWAY_HELM_TARGET";

/** The program may use another release of this library than the command. */
const FORMAT_VERSION = 1;

export function formatHelmTarget(target: HelmTarget): string {
  return JSON.stringify({ version: FORMAT_VERSION, ...target });
}

export function helmTargetFromEnvironment(): HelmTarget | undefined {
  const value = process.env[HELM_TARGET_VARIABLE];
  if (!value) return undefined;
  const { version, ...target } = JSON.parse(value.startsWith("{") ? value : readFileSync(value, "utf8"));
  if (version === FORMAT_VERSION) return target;
  throw new SlipwayError("the slipway command is newer than the program's library. Install the same version of both.", {
    code: "READ_FAILED",
  });
}
