import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { SlipwayError } from "@slipway/objects/compose";
import { callHelm, type RenderOptions, renderChart } from "./helm-cli.ts";
import type { TargetCluster } from "./helm-target.ts";
import { withTemporaryFolder } from "./temporary-folder.ts";

/** Points Helm at the cluster of the run. Its own variables could name another cluster or user, so they are dropped. */
export function connectedTo({ kubeconfig, context }: TargetCluster, options: RenderOptions): RenderOptions {
  const inherited = Object.entries(options.process?.env ?? process.env);
  const env = {
    ...Object.fromEntries(inherited.filter(([name]) => !name.startsWith("HELM_KUBE"))),
    ...(kubeconfig === undefined ? {} : { KUBECONFIG: kubeconfig }),
    ...(context === undefined ? {} : { HELM_KUBECONTEXT: context }),
  };
  return { ...options, process: { ...options.process, env } };
}

/** Returns the output of `helm template` with the version, the APIs and the objects of the cluster. It writes nothing there. */
export function renderInCluster(options: RenderOptions, isUpgrade: boolean): string {
  const own = (options.helmFlags ?? []).filter((flag) => !/^--(?:validate|dry-run)(?:=|$)/.test(flag));
  const helmFlags = [...own, ...serverFlags(options), ...(isUpgrade ? ["--is-upgrade"] : [])];
  try {
    return renderChart({ ...options, helmFlags });
  } catch (error) {
    // Helm also judges what it prints, and refuses kinds that the run has yet to define and objects that exist. That is
    // for the plan to decide. What Helm writes to a folder is not judged, but neither is it filtered.
    const isJudged = /unable to build kubernetes objects|unable to continue with install|rendered manifests contain/i;
    const isFiltered = own.some((flag) => /^(?:--post-renderer|--show-only|-s)(?:=|$)/.test(flag));
    if (isFiltered || !SlipwayError.isSlipwayError(error) || !isJudged.test(error.message)) throw error;
  }
  return withTemporaryFolder("slipway-helm-", (folder) => {
    renderChart({ ...options, helmFlags: [...helmFlags, "--output-dir", folder] });
    const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
    const paths = files.map(({ parentPath, name }) => join(parentPath, name)).sort();
    return paths.map((path) => readFileSync(path, "utf8")).join("\n");
  });
}

/** Helm 3 asks the cluster for its APIs only with `--validate`, which Helm 4 refuses beside `--dry-run`. */
function serverFlags(options: RenderOptions): readonly string[] {
  const version = callHelm(["version", "--short"], options).toString().trim();
  const [major = 4, minor = 0] = /(\d+)\.(\d+)/.exec(version)?.slice(1).map(Number) ?? [];
  if (major > 3) return ["--dry-run=server"];
  if (major === 3 && minor >= 13) return ["--dry-run=server", "--validate"];
  throw new SlipwayError(`helm ${version} cannot render a chart for a cluster. Install version 3.13 or later.`, {
    code: "READ_FAILED",
  });
}

/** Whether Helm itself has installed the release. */
export function isInstalledByHelm(options: RenderOptions): boolean {
  try {
    callHelm(["history", options.releaseName, "--max=1", `--namespace=${options.namespace}`], options);
    return true;
  } catch (error) {
    if (SlipwayError.isSlipwayError(error) && /release: not found/.test(error.message)) return false;
    throw error;
  }
}
