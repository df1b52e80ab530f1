/** `slipway controller`. */
import { hostname } from "node:os";
import { hostWithTimers, runAsLeader } from "@slipway/controller";
import { leases } from "@slipway/controller/kinds";
import { connect } from "@slipway/deploy/node";
import { KindsController, type StatusTransition } from "@slipway/kinds/controller";
import { controllerLease, leaseHolderIdentity } from "@slipway/kinds/definitions";
import { asControllerAccount, printable, setUpController } from "@slipway/kinds/operations";
import { ControllerMetrics, serveProbes } from "@slipway/kinds/probes";
import { createRenderer } from "@slipway/kinds/sandbox";
import { textAt } from "@slipway/objects";
import { type ExitCode, exitCodes } from "../exit-codes.ts";
import { aborted, watchIdleMs } from "../flags/server-flags.ts";
import { type ConnectionFlags, connectOptions, readContext } from "../flags/set-flags.ts";
import type { CliHost } from "../host.ts";
import { type LogSettings, serverLog } from "../logs/server-log.ts";
import { slipwayVersion } from "../version.ts";

export interface ControllerFlags extends ConnectionFlags {
  readonly bindAddress: string;
  readonly port: number;
  readonly workers: number;
  readonly logFormat: LogSettings["format"];
}

export async function runKindsController(flags: ControllerFlags, cli: CliHost): Promise<ExitCode> {
  const { server, tell, record } = serverLog(cli, { verbosity: 0, format: flags.logFormat });
  const signal = cli.interrupted;
  const connection = { ...connectOptions(flags, cli), prefersPod: true };
  const cluster = await readContext(connection);
  tell(printable(`connecting to ${cluster.server} (context ${cluster.context})`));
  await using own = await connect({ ...connection, watchIdleMs, pageSize: 2_000 });
  await using renderer = createRenderer({ warmsUp: true });
  let [leading, isReady]: [KindsController | undefined, boolean] = [undefined, false];
  const metrics = new ControllerMetrics(() => leading?.statistics());
  await using probes = await serveProbes({ ...flags, metrics, isReady: () => isReady && !signal.aborted });
  const setUpMs = performance.now();
  await setUpController(own, tell, signal);
  const client = (await asControllerAccount(own, signal)) ?? own;
  if (client === own)
    tell("this user may not act as the controller's account, so the controller has the user's rights");

  const holder = textAt(await client.get({ ...leases, ...controllerLease }, { signal }), "spec", "holderIdentity");
  const host = hostWithTimers(server);
  const { onPass, onError } = metrics;
  const onTransition = ({ definition, instance, ...rest }: StatusTransition): void =>
    instance === undefined
      ? record("Definition changed state", { definition, ...rest })
      : record("Instance changed state", { definition, instance, ...rest });
  const lead = (): AsyncDisposable => {
    const controller = new KindsController({
      client,
      host,
      renderer,
      workers: flags.workers,
      onPass,
      onError,
      onTransition,
      onDataDeleted: (definition, instance, message) => record("Deleting data", { definition, instance, message }),
    });
    [leading, isReady] = [controller, false];
    tell("leading: this process runs the kinds of the cluster");
    void controller.synced.then(() => {
      isReady = true;
    });
    return {
      async [Symbol.asyncDispose]() {
        [leading, isReady] = [undefined, true];
        if (!signal.aborted) tell("standing by: the Lease could not be renewed");
        await controller[Symbol.asyncDispose]();
      },
    };
  };
  // A standby is ready, or a rolling update could never replace the leader.
  isReady = true;
  if (holder !== "") tell(`standing by: ${printable(holder)} holds the Lease`);
  await using _election = runAsLeader(lead, {
    client,
    host,
    lease: controllerLease,
    lagMs: performance.now() - setUpMs,
    identity: leaseHolderIdentity(`${hostname()}_${server.uuid()}`, slipwayVersion),
  });
  cli.stdout.write(`Slipway controller, with /healthz, /readyz and /metrics on ${probes.url}\n`);
  await aborted(signal);
  tell("stopping");
  return exitCodes.success;
}
