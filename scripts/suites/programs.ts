/** The programs of this machine that tests drive. Those that the testbed builds or downloads have their versions in its files. */
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { byCodeUnit } from "../setup.mjs";
import type { Need } from "./needs.ts";

/** Any test takes these from the PATH if they are there. With micromamba, some suites get their own. */
const general = [
  "git --version",
  "curl --version",
  "micromamba --version",
  "helm version",
  "kubectl version --client",
  "kustomize version",
  "cue version",
];

const byNeed: Partial<Record<Need, string>> = {
  buildah: "buildah --version",
  chromium: "chromium --version",
  "kubernetes-1.34": "go version",
  "kubernetes-1.36": "go version",
  promtool: "promtool --version",
};

/** Describes the programs of a suite with these needs, and the server of the context in which it runs pods. */
export type Versions = (needs: readonly Need[], context?: string) => string[];

/** It asks each program once. */
export function createVersions(): Versions {
  const answers = new Map<string, string>();
  const ask = (command: string, ...more: readonly string[]): string => {
    const [name = "", ...args] = command.split(" ");
    const program = process.env[`SLIPWAY_${name.toUpperCase()}`] || name;
    const answer =
      answers.get(command) ??
      spawnSync(program, [...args, ...more], { encoding: "utf8", timeout: 30_000 }).stdout ??
      "";
    answers.set(command, answer);
    return answer;
  };
  return (needs, context) => [
    `${process.version} ${process.platform} ${process.arch}`,
    ...[...general, "npm --version", ...needs.flatMap((need) => byNeed[need] ?? [])].map((each) => ask(each)),
    context === undefined ? "" : ask("kubectl version", `--context=${context}`),
    ...[process.env.KUBEBUILDER_ASSETS, process.env.SLIPWAY_TOOLS].flatMap(describeFolder),
  ];
}

/** The programs in a folder have no common way to say their versions, so their sizes and dates stand for them. */
function describeFolder(folder = ""): string[] {
  return (existsSync(folder) ? readdirSync(folder).sort(byCodeUnit) : []).map((name) => {
    const stats = statSync(join(folder, name), { throwIfNoEntry: false });
    return `${name} ${stats?.size} ${stats?.mtimeMs}`;
  });
}
