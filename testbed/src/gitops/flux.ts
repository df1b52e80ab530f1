import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { poll } from "../api-client.ts";
import { controllerFlags, flags } from "../command-lines.ts";
import { sourceDefinitions } from "../definitions.ts";
import { findFreePorts } from "../ports.ts";
import { installDefinitions, moduleFolder, type Standalone, superviseIsolated } from "../standalone.ts";
import { isHealthy } from "../start.ts";

/**
 * Starts Flux's kustomize-controller without source-controller: the caller serves each artifact, and names it in a source's status.
 *
 * @throws {TestbedError} when this process has another network than loopback.
 */
export function attachKustomizeController(kubeconfig: string): Promise<Standalone> {
  const name = "kustomize-controller";
  return superviseIsolated(name, async (start) => {
    const sources = join(start.folders.runtime, "sources.json");
    await writeFile(sources, JSON.stringify({ apiVersion: "v1", kind: "List", items: sourceDefinitions }));
    await installDefinitions(start, kubeconfig, sources);
    await installDefinitions(start, kubeconfig, join(await moduleFolder(name), "config", "crd", "bases"));
    const [health = 0] = await findFreePorts(1);
    const settings = { ...controllerFlags(health), "no-remote-bases": "true" };
    await start.program(name, flags(settings), { KUBECONFIG: kubeconfig, TMPDIR: start.folders.runtime });
    await start.ready(name, (signal) => poll(() => isHealthy(health), signal));
  });
}
