import { join } from "node:path";
import { hostWithTimers, runSimulatedNode } from "@slipway/apiserver/controllers";
import { openTokenKey } from "@slipway/apiserver/node";
import { connect } from "@slipway/deploy/node";
import { attachControllerManager, runProgram } from "../../testbed/src/index.ts";
import { startDevServer } from "../support/dev-server.ts";
import { runLifeCycles } from "./life-cycles.ts";

/**
 * Controllers work from caches and race with each other. kube-controller-manager logs a lost race as an error and tries
 * again, on kube-apiserver too.
 */
const lostRaces = [
  /Operation cannot be fulfilled on /,
  /is not as new as written version/,
  /^(?=.*round-\d).*(?:not found|being terminated)/,
];

/** All but the complaint about its own metrics flags that it logs before it connects. */
const errorLines = /^[EF]\d{4} (?!.*The manifest file is empty).*/gm;

interface ManagerSoakResult {
  readonly rounds: number;
  readonly lostRaces: number;
  /** All other errors in the logs of kube-controller-manager, the server and the node. */
  readonly problems: readonly string[];
}

/** Runs the real kube-controller-manager against `npm start`, with the rights that it has in a cluster, for at least one round. */
export async function soakControllerManager(
  durationMs: number,
  tell: (line: string) => void = () => {},
): Promise<ManagerSoakResult> {
  await using server = await startDevServer("--workloads=external");
  const kubeconfig = join(server.data, "../manager.kubeconfig");
  const keys = join(server.data, "certificates");
  const cli = join(import.meta.dirname, "../../packages/cli/dist/bin.js");
  await runProgram(process.execPath, [
    cli,
    "kubeconfig",
    "--user=system:kube-controller-manager",
    `--data=${server.data}`,
    `--out=${kubeconfig}`,
  ]);
  await openTokenKey(keys);
  const problems: string[] = [];
  const logError = (message: string, error: unknown): void => void problems.push(`${message}: ${error}`);
  await using client = await connect({ kubeconfig: server.kubeconfig, env: {} });
  await using _node = runSimulatedNode({ client, host: hostWithTimers({ now: () => new Date(), logError }) });
  await using manager = await attachControllerManager({
    kubeconfig,
    "root-ca-file": join(keys, "ca.crt"),
    "service-account-private-key-file": join(keys, "service-account.key"),
    "use-service-account-credentials": "true",
    "flex-volume-plugin-dir": join(server.data, "../plugins"),
    // A busy machine must not cost it the Lease.
    "leader-elect-lease-duration": "120s",
    "leader-elect-renew-deadline": "100s",
  });
  const deadline = Date.now() + durationMs;
  let rounds = 0;
  do {
    await runLifeCycles(server.client, `round-${++rounds}`).catch((error) => logError(`round ${rounds}`, error));
    tell(`round ${rounds} is over`);
  } while (Date.now() < deadline && problems.length === 0);
  const errors = (await manager.readLog("kube-controller-manager")).match(errorLines) ?? [];
  const others = errors.filter((line) => !lostRaces.some((race) => race.test(line)));
  return {
    rounds,
    lostRaces: errors.length - others.length,
    problems: [...problems, ...others, ...(server.errors().match(/.+/g) ?? [])],
  };
}
