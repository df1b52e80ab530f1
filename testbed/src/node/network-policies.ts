import { machine } from "node:os";
import { join } from "node:path";
import { ensureDebianPackages } from "../debian-packages.ts";
import { ensurePrograms } from "../program-cache.ts";
import { network, placeNodes } from "./network.ts";

/** Resolves to the arguments of a shell that runs kube-router on the first node, and lets it find ipset. */
export async function ensureKubeRouter(signal?: AbortSignal): Promise<string[]> {
  const root = join(await ensureDebianPackages(["ipset"], signal), "../..");
  const programs = await ensurePrograms(["kube-router"], { signal });
  const script = `PATH=$PATH:$0/sbin:$0/usr/sbin LD_LIBRARY_PATH=$LD_LIBRARY_PATH:$0/usr/lib/${machine()}-linux-gnu exec "$@"`;
  return ["-c", script, root, programs["kube-router"], placeNodes(1)[0].name, network.services];
}
