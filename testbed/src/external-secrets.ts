import { join } from "node:path";
import type { RealNode } from "./node/node.ts";
import { ensurePrograms } from "./program-cache.ts";
import { moduleFolder } from "./standalone.ts";

/**
 * Installs the CustomResourceDefinitions of External Secrets' Go module, and starts its controllers, which have only the fake provider.
 * They run as a process in the node's unlinked network, log to its `/var/log/external-secrets.log`, and end with it.
 */
export async function installExternalSecrets(node: RealNode): Promise<void> {
  const programs = await ensurePrograms(["external-secrets"]);
  const definitions = join(await moduleFolder("external-secrets"), "deploy", "crds");
  await node.run(["kubectl", "apply", "--server-side", "-f", definitions]);
  await node.run(["kubectl", "wait", "--for=condition=Established", "--timeout=2m", "-f", definitions]);
  await node.run(["sh", "-c", '"$0" >/var/log/external-secrets.log 2>&1 &', programs["external-secrets"]]);
}
