import type { InstallationPlace } from "../read-installation.ts";

export type Finding = {
  /** An error breaks the installation; with a warning it works, but not in full. */
  readonly severity: "error" | "warning";
  /** The object, and what is wrong with it. */
  readonly problem: string;
  readonly remedy: string;
};

export const error = (problem: string, remedy: string): Finding => ({ severity: "error", problem, remedy });
export const warning = (problem: string, remedy: string): Finding => ({ severity: "warning", problem, remedy });

export interface Installation extends InstallationPlace {
  readonly now: Date;
  /** That of the command. @default the controller's version is not checked */
  readonly version?: string | undefined;
}

/** Checks by name. Causes come before their effects. */
export type Checks = Readonly<Record<string, (installation: Installation) => Promise<Finding[]>>>;
