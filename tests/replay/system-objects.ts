import { setTimeout as sleep } from "node:timers/promises";
import { hostWithTimers, startSystemControllers } from "@slipway/apiserver/controllers";
import type { ReplayCluster } from "./clusters.ts";
import type { SequenceOptions } from "./run-sequence.ts";

/** Recordings that read what kube-apiserver creates for itself, each with the first version written after its startup. */
const startupVersionsOf: ReadonlyMap<string, number> = new Map([
  ["built-in/http/access-bootstrap", 306],
  ["built-in/http/defaults-network", 201],
  ["built-in/http/tables-access", 0],
  ["built-in/kubectl/kb-get-access", 0],
]);

/** How such a recording is compared: controllers write in between, so a read may have to wait for them. */
export function systemOptions(name: string): Partial<SequenceOptions> {
  const startupVersions = startupVersionsOf.get(name);
  return startupVersions === undefined ? {} : { startupVersions, isShared: true, repeatsReads: true };
}

/** Runs the system controllers if the recording needs them, and resolves when they have created their objects. */
export async function keepSystemObjects(
  name: string,
  { cluster: { client }, failures, setTime }: ReplayCluster,
): Promise<AsyncDisposable | undefined> {
  if (!startupVersionsOf.has(name)) return undefined;
  // Before the recorded steps, which set the clock themselves. kubectl runs in real time.
  if (name.includes("/http/")) setTime(new Date("2026-12-17T07:00:00Z"));
  const logError = (message: string, error: unknown) => void failures.push(`${message}: ${String(error)}`);
  const host = hostWithTimers({ now: () => new Date(), logError });
  const running = startSystemControllers({ client, host, certificate: "PEM", server: { hostname: "vm", port: 31443 } });
  const count = async (group: string, kind: string, text = ""): Promise<number> =>
    (await client.list({ group, version: "v1", kind })).items.filter((item) => JSON.stringify(item).includes(text))
      .length;
  const isComplete = async (): Promise<boolean> =>
    (await count("coordination.k8s.io", "Lease")) === 1 &&
    (await count("networking.k8s.io", "IPAddress")) === 1 &&
    (await count("apiregistration.k8s.io", "APIService")) === 21 &&
    (await count("flowcontrol.apiserver.k8s.io", "FlowSchema", '"Found"')) === 11;
  while (failures.length === 0 && !(await isComplete())) await sleep(10);
  return running;
}
